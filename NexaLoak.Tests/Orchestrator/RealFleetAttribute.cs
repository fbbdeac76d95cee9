using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Runs a demo or a fleet with phones. Together with the acceptance tests, one such fixture runs for each core.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class RealFleetAttribute() : CategoryAttribute("RealFleet");
