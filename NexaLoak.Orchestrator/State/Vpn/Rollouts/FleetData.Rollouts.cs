using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

namespace NexaLoak.Orchestrator.Fleet;

// The fields of VPN rollouts. Vpn, Engine and the secrets under their own names are always the stable revision.
internal sealed partial record FleetData
{
    /// <summary>The changes that are not part of the stable revision.</summary>
    public VpnRollout VpnRollout { get; init; } = VpnRollout.None;

    /// <summary>The servers that are drained for a restart of their engine. An operator's drain is stored separately.</summary>
    public ImmutableSortedSet<string> RestartDrains { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>The config template that was set last, unless it was rolled back.</summary>
    public VpnDocument LatestDocument => VpnRollout.QueuedDocument ?? (VpnRollout.IsActive ? VpnRollout.Document : null) ?? Vpn;

    /// <summary>The templates that servers run or may be asked to run, the newest first.</summary>
    public IEnumerable<VpnDocument> LiveDocuments => new[] { VpnRollout.QueuedDocument, VpnRollout.Document, Vpn }.OfType<VpnDocument>();

    /// <summary>Those, and the one that a rollback returns to.</summary>
    public IEnumerable<VpnDocument> KeptDocuments => LiveDocuments.Append(VpnRollout.PreviousDocument ?? VpnDocument.None);

    /// <summary>The highest version that a template ever had. A version that was rolled back is not reused.</summary>
    public ulong LastDocumentVersion => Math.Max(Vpn.Version, VpnRollout.LastVersion);

    /// <summary>The config template that a server should run.</summary>
    public VpnDocument DocumentOn(string server) => (VpnRollout.RunsCandidate(server) ? VpnRollout.Document : null) ?? Vpn;

    /// <summary>The engine version that a server should run.</summary>
    public string EngineOn(string server) =>
        VpnRollout.RunsCandidate(server) && VpnRollout.Engine.Length > 0 ? VpnRollout.Engine : Engine.On(server);

    /// <summary>Whether a server is drained for a restart. One that is unreachable cannot end its drain, so it does not count.</summary>
    public bool IsDrainedForRestart(string server) => RestartDrains.Contains(server) && FindServer(server) is { IsDisconnected: false };
}
