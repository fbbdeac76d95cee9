namespace Raft.Testing;

/// <summary>What a successful simulation covered, summed over its seeds.</summary>
public sealed record SimulationReport
{
    /// <summary>Seeds that were run.</summary>
    public int Seeds { get; init; }

    /// <summary>Commands that were committed, including repeated ones and the openings of sessions.</summary>
    public long Commands { get; init; }

    /// <summary>Commands on which the <c>Apply</c> of a typed state machine threw an exception that it allows.</summary>
    public long FailedCommands { get; init; }

    /// <summary>What those commands threw: the first exception of each type from each place in the code.</summary>
    public IReadOnlyList<Exception> Exceptions { get; init; } = [];

    /// <summary>Linearizable reads that were served.</summary>
    public long Reads { get; init; }

    /// <summary>Crashes and shutdowns of a node.</summary>
    public long Crashes { get; init; }

    /// <summary>Network partitions.</summary>
    public long Partitions { get; init; }

    /// <summary>Snapshots that a node restored, after a restart or from its leader.</summary>
    public long Restores { get; init; }

    /// <summary>Checks that could not run, and unsupported members of a typed state. They are also written to standard error.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The counts, exceptions and warnings as text.</summary>
    public override string ToString() =>
        $"{Seeds} seeds passed: {Commands} commands, {Reads} reads, {Crashes} crashes, {Partitions} partitions, {Restores} restores"
        + (FailedCommands == 0 ? "" : $"\nApply threw on {FailedCommands} commands:\n{string.Join('\n', Exceptions)}")
        + string.Concat(Warnings.Select(static warning => $"\n{warning}"));
}
