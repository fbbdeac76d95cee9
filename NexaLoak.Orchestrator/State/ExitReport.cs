using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>How a command from an exit node is stored in the log: as one field of a <see cref="RelayReport"/>.</summary>
/// <param name="Field">That field.</param>
/// <param name="Wrap">Moves the command's content into the field.</param>
/// <param name="Unwrap">Rebuilds the command from the field.</param>
internal sealed record ExitReport(RelayReport.ReportOneofCase Field, Func<Command, RelayReport> Wrap, Func<RelayReport, Command> Unwrap)
{
    /// <summary>Whether it is refused until its own kind is activated. False only for the reports as old as the envelope.</summary>
    public bool NeedsActivation { get; init; } = true;

    /// <summary>Checked by the forwarding voter, to keep a report out of the log.</summary>
    public Func<FleetData, Command, bool> MayForward { get; init; } = (_, _) => true;

    /// <summary>Checked by the state machine, for a restriction that applies to exit nodes but not to voters.</summary>
    public Func<FleetNode, Command, bool> MayApply { get; init; } = (_, _) => true;
}
