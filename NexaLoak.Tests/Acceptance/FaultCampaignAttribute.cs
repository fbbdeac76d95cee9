using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Breaks or upgrades a fleet of its own for minutes: run by <c>./test.sh --faults</c> only.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class FaultCampaignAttribute() : CategoryAttribute(Category)
{
    public const string Category = "Faults";
}
