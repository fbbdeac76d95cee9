using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Paths;

/// <summary>Reports how many users are active on this server, and how many of them are on each reserve.</summary>
internal sealed class PathUseReporter(
    OfferedPaths paths,
    OpenSessions sessions,
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<PathUseReporter> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    // Users pause between pages.
    private static readonly TimeSpan ActiveFor = TimeSpan.FromMinutes(2);

    private readonly Dictionary<ulong, (string Inbound, long SeenAt)> _users = [];

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).WhenAgreed(state, Command.KindOneofCase.ReportPathUse);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        if (!raft.Status.IsReady || fleet.NodeByRaftId(raft.Id.Value) is not { } self)
        {
            return Task.CompletedTask;
        }

        string[] reserves = [.. paths.Reserves(fleet).Select(link => link.Inbound)];
        IEnumerable<DeviceUse> devices = sessions.Devices();
        foreach (DeviceUse device in devices.Where(one => one.IdleMs < Interval.TotalMilliseconds).OrderByDescending(one => one.IdleMs))
        {
            _users[device.User] = (device.Inbound, Time.GetTimestamp());
        }

        ulong[] gone = [.. _users.Keys.Where(user => Time.GetElapsedTime(_users[user].SeenAt) > ActiveFor || !IsKnown(user))];
        Array.ForEach(gone, user => _users.Remove(user));
        IEnumerable<ReserveUse> counts =
            from inbound in _users.Values.CountBy(user => user.Inbound)
            where reserves.Contains(inbound.Key)
            select new ReserveUse { Inbound = inbound.Key, Users = (uint)inbound.Value };
        ReportPathUse use = ServerPaths.None.WithUse(new ReportPathUse { Users = (uint)_users.Count, Reserves = { counts } }).Use;
        if (!use.Equals(fleet.PathsOf(self.Name).Use))
        {
            proposer.TryForward(new Command { ReportPathUse = use });
        }

        return Task.CompletedTask;

        bool IsKnown(ulong user) => fleet.Users.ByNumber.ContainsKey(user);
    }
}
