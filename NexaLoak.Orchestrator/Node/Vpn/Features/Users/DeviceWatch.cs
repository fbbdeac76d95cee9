using Grpc.Core;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Tells the fleet from where those users are connected to this server for whom that matters, and ends the connections that the fleet refuses.</summary>
internal sealed class DeviceWatch(
    OpenSessions sessions, RunningUsers running, IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time,
    ILogger<DeviceWatch> logger)
    : Controller(time, logger)
{
    // A report may get lost, and the fleet forgets those of a server that it does not hear.
    private static readonly TimeSpan Anew = TimeSpan.FromMinutes(5);

    private readonly Dictionary<ulong, HashSet<uint>> _told = [];
    private readonly HashSet<ulong> _watched = [];
    private readonly DevicePresence _presence = new();
    private readonly OnlineDevices _online = new();
    private readonly LingeringUsers _lingering = new();
    private readonly long _start = time.GetTimestamp();
    private FleetUsers _users = FleetUsers.None;
    private long? _fullReportAt;
    private bool _hasCaughtUp;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(DevicePresence.Interval).WhenAgreed(state, Command.KindOneofCase.ReportDevices);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        sessions.EndRevoked();
        IReadOnlyList<OnlineUser> online = await ListOnlineAsync(cancellationToken);
        if (running is { Applied: not null, Access: { } access })
        {
            sessions.DropUdpFrom(_lingering.Update(online, label => access.AllowsQuic(label), Time.GetElapsedTime(_start)));
        }

        if (sessions.TakeError() is { } error)
        {
            Health.ReportTransient(error);
        }

        // A node that replays its log would disconnect devices that were refused long ago.
        _hasCaughtUp |= raft.Status.IsReady;
        FleetData fleet = state.View.Fleet;
        foreach ((ulong number, _, FleetUser? user) in fleet.Users.ByNumber.ChangesSince(_users.ByNumber))
        {
            _ = user is { Devices: > 0 } ? _watched.Add(number) : _watched.Remove(number);
        }

        _users = fleet.Users;
        IEnumerable<DeviceUse> uses = _online.Update(
            _watched.Count == 0 ? [] : sessions.DevicesOf(_watched),
            online.Where(user => _watched.Contains(FleetUsers.NumberIn(user.Label))),
            Time.GetElapsedTime(_start));
        (HashSet<(ulong User, uint Device)> reported, HashSet<(ulong User, uint Device)> refused) = _presence.Update(
            DeviceSources.Classify(uses, fleet), _hasCaughtUp ? fleet.Devices.Refused : [], Time.GetElapsedTime(_start));
        bool isAnew = _fullReportAt is not { } last || Time.GetElapsedTime(last) >= Anew;
        if (isAnew)
        {
            _fullReportAt = Time.GetTimestamp();
            _told.Clear();
        }

        Report(reported.GroupBy(one => one.User, one => one.Device).ToDictionary(user => user.Key, user => user.ToHashSet()), isAnew);
        sessions.Refuse(refused.Select(one => (one.User, one.Device & DeviceKinds.Hash)).ToHashSet());
    }

    // Limits over TCP do not depend on this list.
    private async Task<IReadOnlyList<OnlineUser>> ListOnlineAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await running.ListOnlineAsync(cancellationToken);
        }
        catch (RpcException error)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // The status already names an engine that is overloaded or down.
            FleetData fleet = state.View.Fleet;
            string self = fleet.NodeByRaftId(raft.Id.Value)?.Name ?? "";
            if (!Overload.IsReported(fleet, self) && fleet.FindServer(self) is not { Condition: NodeCondition.ServiceDown })
            {
                Health.ReportTransient(error);
            }

            return [];
        }
    }

    private void Report(Dictionary<ulong, HashSet<uint>> present, bool isAnew)
    {
        UserDevices[] changes =
        [
            .. present.Where(user => !(_told.GetValueOrDefault(user.Key)?.SetEquals(user.Value) ?? false)).Select(user => new UserDevices { User = user.Key, Devices = { user.Value.Order().Take(DeviceCommands.DevicesPerUser) } }),
            .. _told.Keys.Where(user => !present.ContainsKey(user)).Select(user => new UserDevices { User = user }),
        ];
        foreach (UserDevices[] some in isAnew && changes.Length == 0 ? [[]] : changes.Chunk(DeviceCommands.MostAtOnce))
        {
            if (!proposer.TryForward(new Command { ReportDevices = new ReportDevices { IsFirst = isAnew, Users = { some } } }))
            {
                return;
            }

            isAnew = false;
            foreach (UserDevices user in some)
            {
                if (user.Devices.Count == 0)
                {
                    _told.Remove(user.User);
                }
                else
                {
                    _told[user.User] = present[user.User];
                }
            }
        }
    }
}
