namespace NexaLoak.Orchestrator.Providers.Reach;

/// <summary>A source's use of a shared service.</summary>
/// <param name="TestsPerHour">The tests that routine rounds need if every requested probe exists.</param>
/// <param name="FreeTestsPerHour">The tests that the service allows for free.</param>
internal sealed record ReachQuota(int TestsPerHour, int FreeTestsPerHour);
