namespace NexaLoak.Tests.Simulation.Leaks;

/// <summary>The figures of one run. <see cref="LeakScenario"/> explains the first three.</summary>
/// <param name="Online">A share of time.</param>
/// <param name="Addresses">New addresses.</param>
/// <param name="Wronged">Honest users in quarantine.</param>
/// <param name="Caught">Leakers in quarantine.</param>
/// <param name="MaxAddressesPerDay">The most new addresses within any 24 hours.</param>
/// <param name="Revisions">The log entries of leak containment.</param>
/// <param name="UrlReachable">The share of time in which the subscription URL opens without a tunnel.</param>
internal sealed record LeakResult(
    double Online,
    int Addresses,
    int Wronged,
    int Caught,
    int MaxAddressesPerDay,
    int Revisions,
    double UrlReachable
);
