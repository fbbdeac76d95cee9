namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>A row of the results.</summary>
/// <param name="Kind">What is measured.</param>
/// <param name="Processes">In how many processes the three nodes run.</param>
/// <param name="Payload">Bytes of a command or value.</param>
/// <param name="InFlight">Concurrent requests.</param>
/// <param name="RoundTrip">Added round-trip time between the nodes, in milliseconds.</param>
/// <param name="Rate">Requests per second for <see cref="RowKind.FixedRate"/>.</param>
internal sealed record Row(RowKind Kind, int Processes = 3, int Payload = 0, int InFlight = 1, int RoundTrip = 0, int Rate = 0)
{
    /// <summary>The size of a typed state or of a service.</summary>
    public int Keys { get; init; }

    public bool HasSnapshots { get; init; } = true;

    public bool IsService => IsFootprint || Kind is RowKind.Service or RowKind.TypedService;

    /// <summary>The result is the memory or CPU time of a single server.</summary>
    public bool IsFootprint => Kind is RowKind.PeakMemory or RowKind.Restart or RowKind.Idle;

    /// <summary>The row uses the state machine that all libraries share.</summary>
    public bool IsRaw => !IsService && Kind != RowKind.TypedWrite;

    /// <summary>Each sample is the duration of one event.</summary>
    public bool IsSingle => Kind is RowKind.Start or RowKind.FailOver or RowKind.SilentFailOver;

    /// <summary>The result is a time, so less is better.</summary>
    public bool IsTime => IsSingle || Kind is RowKind.FixedRate or RowKind.DelayedWrite;

    /// <summary>The result is a rate, so more is better.</summary>
    public bool IsThroughput => !IsTime && !IsFootprint;

    public bool IsRead => Kind is RowKind.Read or RowKind.LeaseRead;

    /// <summary>Few clients would not reach the usual interval within a measurement.</summary>
    public int SnapshotEntries => !HasSnapshots ? int.MaxValue : Kind == RowKind.Write && InFlight < 64 ? 5_000 : 100_000;

    public override string ToString()
    {
        string name = Kind switch
        {
            RowKind.Write => $"writes of {Payload} B, {InFlight} in flight",
            RowKind.Read => $"linearizable reads, {InFlight} in flight",
            RowKind.LeaseRead => $"lease reads, {InFlight} in flight",
            RowKind.TypedWrite => $"typed writes, {Keys:N0} keys",
            RowKind.Service => "key-value sample, one key",
            RowKind.TypedService => $"service with sessions, {Keys:N0} keys",
            RowKind.FixedRate => $"p99 at {Rate:N0} writes/s{(HasSnapshots ? "" : ", no snapshots")}",
            RowKind.DelayedWrite => $"median write latency, {RoundTrip} ms round trip",
            RowKind.Start => "first write after startup",
            RowKind.FailOver => "failover, leader killed",
            RowKind.PeakMemory => $"peak memory, {Keys:N0} keys of {Payload:N0} B",
            RowKind.Restart => $"CPU time of a restart, {Keys:N0} keys of {Payload:N0} B",
            RowKind.Idle => $"idle CPU time, {Keys:N0} keys of {Payload:N0} B",
            _ => "failover, leader silent",
        };
        return Processes == 1 ? $"{name}, one process" : name;
    }
}
