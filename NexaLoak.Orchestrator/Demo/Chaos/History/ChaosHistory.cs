using System.Collections.Concurrent;

namespace NexaLoak.Orchestrator.Demo.Chaos.History;

/// <summary>Everything that a run has observed from outside the fleet. Thread-safe.</summary>
internal sealed class ChaosHistory
{
    /// <summary>The endpoint of a profile's entry that connects to the fleet's name.</summary>
    public const string ByName = "the domain";

    /// <summary>The size of the page that probes and clients load. DPI stalls it.</summary>
    public const int PageBytes = 60_000;

    /// <summary>The interval between the judge's probes of an endpoint, in seconds.</summary>
    public const int ProbeSeconds = 2;

    /// <summary>The network of the users in which DPI stalls connections.</summary>
    public const string DpiNetwork = "c2";

    /// <summary>The faults that have ended.</summary>
    public ConcurrentQueue<FaultPeriod> Faults { get; } = new();

    /// <summary>The judge's own requests. All are of one user, who makes no others.</summary>
    public ConcurrentQueue<PageProbe> Probes { get; } = new();

    /// <summary>The clients that fail over.</summary>
    public ConcurrentQueue<ClientHistory> Clients { get; } = new();

    /// <summary>The status that the nodes showed.</summary>
    public ConcurrentQueue<HealthClaim> Claims { get; } = new();

    /// <summary>The DNS answers.</summary>
    public ConcurrentQueue<DnsSample> Dns { get; } = new();

    /// <summary>The servers that the provider deleted.</summary>
    public ConcurrentQueue<Deletion> Deletions { get; } = new();

    /// <summary>The operators' changes and reads of users.</summary>
    public ConcurrentQueue<UserOperation> Operations { get; } = new();

    /// <summary>When the judge itself was late.</summary>
    public ConcurrentQueue<Period> Stalls { get; } = new();
}
