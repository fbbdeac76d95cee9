using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>An acceptance fixture that breaks a fleet of its own for minutes: run by <c>./test.sh --faults</c> only.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class FaultCampaignAttribute() : CategoryAttribute("Faults");
