using System.Net;
using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Chaos.Schedule;
using NexaLoak.Orchestrator.Demo.Emulators.Censor;
using NexaLoak.Orchestrator.Demo.Emulators.Faults;
using NexaLoak.Orchestrator.Demo.Events;
using NexaLoak.Orchestrator.Demo.Networks;

namespace NexaLoak.Orchestrator.Demo.Chaos.World;

/// <summary>Carries out a schedule. Every fault stays inside the demo's own namespaces and mounts.</summary>
internal sealed class FaultInjector(ChaosFleet fleet, OperatorActions actions)
{
    /// <summary>The size of a server's disk. Only what it stores takes memory.</summary>
    public const string DiskSize = "2g";

    private const int Day = 86_400;

    private static readonly int[] ClockOffsets = [45, -45, 3_600, -3_600, 3 * Day, -3 * Day, 400 * Day];
    private static readonly int[] LossPercents = [2, 5, 10];
    private static readonly int[] DelaysMs = [25, 75, 150];
    private static readonly FaultRule[] ApiFaults =
    [
        new() { Kind = FaultKind.ServerError, Count = null },
        new() { Kind = FaultKind.DropBefore, Count = null },
        new() { Kind = FaultKind.DropAfter, Count = null },
        new()
        {
            Kind = FaultKind.HangBefore,
            Count = null,
            Seconds = 8,
        },
        new() { Kind = FaultKind.HangAfter, Count = null },
        new() { Kind = FaultKind.RateLimit, Count = null },
        new() { Kind = FaultKind.StaleList, Count = null },
    ];

    // The servers that a fault takes from users, once for each such fault.
    private readonly List<ChaosServer?> _stopped = [];
    private int _tables;
    private int _injected;

    /// <summary>How many faults have started.</summary>
    public int Injected => _injected;

    /// <summary>Runs the faults of one lane. One that has no target, or would stop the last voter that serves, is skipped.</summary>
    public async Task RunAsync(IReadOnlyList<PlannedFault> lane, CancellationToken cancellationToken)
    {
        foreach (PlannedFault fault in lane.Where(fault => fault.Kind != Faults.ClockJump || ChaosFleet.FakeTime is not null))
        {
            await WaitUntilAsync(fault.From, cancellationToken);
            ChaosServer?[] servers = await PickAsync(fault, cancellationToken);
            ChaosServer?[] stopping = StopsService(fault.Kind) ? servers : [];
            lock (_stopped)
            {
                if (servers.Length == 0 || !fleet.Voters.Except(_stopped.Concat(stopping)).Any())
                {
                    continue;
                }

                _stopped.AddRange(stopping);
                _injected++;
            }

            await Task.WhenAll(servers.Select(server => InjectAsync(fault, server, cancellationToken)));
            lock (_stopped)
            {
                Array.ForEach(stopping, server => _stopped.Remove(server));
            }
        }
    }

    private static bool StopsService(string kind) =>
        kind
            is Faults.Kill
                or Faults.LoseQuorum
                or Faults.PauseServer
                or Faults.HangEngine
                or Faults.CutEgress
                or Faults.Ban
                or Faults.DpiStall;

    private static string SetOf(IEnumerable<IPAddress> addresses) => $"{{ {string.Join(", ", addresses)} }}";

    private Task WaitUntilAsync(int second, CancellationToken cancellationToken) =>
        Task.Delay(TimeSpan.FromSeconds(Math.Max(0, second - fleet.Now)), cancellationToken);

    // A null stands for an external service, or the whole fleet.
    private async Task<ChaosServer?[]> PickAsync(PlannedFault fault, CancellationToken cancellationToken)
    {
        ChaosServer[] voters = fleet.Voters;
        ChaosServer[] intact = Array.FindAll(fleet.Servers, server => !server.IsDestroyed);
        ChaosServer?[] candidates = fault.Target switch
        {
            FaultTarget.None => [null],
            FaultTarget.Leader when await fleet.FindLeaderAsync(cancellationToken) is { } leader => [leader],
            FaultTarget.Leader or FaultTarget.Voter => [.. voters],
            FaultTarget.Exit => [.. intact.Except(voters)],
            FaultTarget.Provisioned => [.. intact.Where(server => server.IsProvisioned)],
            _ => [.. intact.Where(server => !server.Addresses.IsEmpty)],
        };
        if (candidates.Length == 0)
        {
            return [];
        }

        ChaosServer? picked = candidates[fault.Draw % candidates.Length];
        return fault.Kind == Faults.LoseQuorum ? [picked, voters.Where(voter => voter != picked).ElementAt(fault.Draw % 2)] : [picked];
    }

    private async Task InjectAsync(PlannedFault fault, ChaosServer? server, CancellationToken cancellationToken)
    {
        double from = fleet.Now;
        string[] addresses = [.. server?.Addresses.Select(address => address.ToString()) ?? []];
        StartedFault started = server is null
            ? await StartOutsideAsync(fault, cancellationToken)
            : await StartOnServerAsync(fault, server, cancellationToken);
        Report(isActive: true);
        try
        {
            await WaitUntilAsync(fault.To, cancellationToken);
            if (started.End is { } end)
            {
                await end();
                Report(isActive: false);
            }
        }
        finally
        {
            fleet.History.Faults.Enqueue(
                new FaultPeriod(fault.Kind, server?.Name ?? "", started.Detail, new Period(from, fleet.Now)) { Addresses = addresses }
            );
        }

        void Report(bool isActive)
        {
            var happened = new FaultEvent((int)fleet.Now, fault.Kind, server?.Name ?? "", isActive ? started.Detail : "", isActive);
            fleet.Log(happened.ToString());
            fleet.Network.Report(happened);
        }
    }

    private async Task<StartedFault> StartOutsideAsync(PlannedFault fault, CancellationToken cancellationToken)
    {
        FaultRule rule = ApiFaults[fault.Draw % ApiFaults.Length];
        return fault.Kind switch
        {
            Faults.DnsApi => Fail(fleet.Network.Cloud.Faults.Add(rule), fleet.Network.Cloud.Faults.Clear),
            Faults.CloudApi => Fail(fleet.Services.Clouds.Faults.Add(rule), fleet.Services.Clouds.Faults.Clear),
            Faults.ChatApi => await DropAsync([$"tcp dport {fleet.Services.Chats.Address.Port}"], cancellationToken),
            _ => await actions.RollOutAsync(fault.Kind, cancellationToken),
        };

        static StartedFault Fail(ActiveFault active, Action clear) => new(active.Rule.Kind.ToString(), () => Task.Run(clear));
    }

    private async Task<StartedFault> StartOnServerAsync(PlannedFault fault, ChaosServer server, CancellationToken cancellationToken)
    {
        string own = SetOf(server.Addresses.DefaultIfEmpty(server.PublicAddress));
        string users = SetOf(fleet.UserNetworks.Select(network => network.Address));
        string notServers = SetOf(fleet.UserNetworks.Select(network => network.Address).Append(NetworkWorld.Border));
        string outbound = $"ct original ip saddr {own} ct original ip daddr != {notServers}";
        string inbound = $"ct original ip daddr {own} ct original ip saddr != {notServers}";
        IPAddress inspected = fleet.UserNetworks.First(network => network.Name == ChaosHistory.DpiNetwork).Address;
        switch (fault.Kind)
        {
            case Faults.Kill or Faults.LoseQuorum:
                await server.SetPowerAsync(isOn: false);
                return new StartedFault("", () => server.SetPowerAsync(isOn: true));
            case Faults.Destroy:
                await server.DestroyAsync();
                return new StartedFault("");
            case Faults.PauseNode or Faults.PauseServer or Faults.HangEngine:
                return await PauseAsync(fault.Kind, server, cancellationToken);
            case Faults.Partition:
                return await DropAsync([outbound, inbound], cancellationToken);
            case Faults.CutOutbound or Faults.CutInbound:
                return await DropAsync([fault.Kind == Faults.CutOutbound ? outbound : inbound], cancellationToken);
            case Faults.CutLeader:
                ChaosServer leader = await fleet.FindLeaderAsync(cancellationToken) ?? fleet.Voters[0];
                string[] link = [$"ip saddr {own} ip daddr {leader.PublicAddress}", $"ip saddr {leader.PublicAddress} ip daddr {own}"];
                return await DropAsync(link, cancellationToken) with { Detail = leader.Name };
            case Faults.PacketLoss:
                int percent = LossPercents[fault.Draw / 7 % LossPercents.Length];
                string lose = $"numgen random mod 100 < {percent} drop";
                return await FilterAsync([outbound, inbound], lose, cancellationToken) with { Detail = $"{percent} %" };
            case Faults.Delay:
                return await DelayAsync([outbound, inbound], DelaysMs[fault.Draw / 7 % DelaysMs.Length], cancellationToken);
            case Faults.CutEgress:
                return await DropAsync([$"ip saddr {own} ip daddr {Website.Place.Address}"], cancellationToken);
            case Faults.DpiStall:
                return await DropAsync([$"ct original ip saddr {inspected} ct original ip daddr {own} ct packets > 25"], cancellationToken);
            case Faults.Ban:
                return Ban(server, await DropAsync([$"ip saddr {users} ip daddr {own}"], cancellationToken));
            case Faults.FullDisk:
                return await FillDiskAsync(server.Node.DataDirectory, cancellationToken);
            case Faults.ClockJump:
                string offset = FormattableString.Invariant($"{ClockOffsets[fault.Draw / 7 % ClockOffsets.Length]:+0;-0}");
                return await RunAsync(SetClock(offset), SetClock("+0"), cancellationToken) with { Detail = $"{offset} s" };
            default:
                return await actions.StartAsync(fault.Kind, server, cancellationToken);
        }

        string SetClock(string seconds) => $"echo {seconds} > {server.ClockFile}.new && mv {server.ClockFile}.new {server.ClockFile}";
    }

    private async Task<StartedFault> PauseAsync(string kind, ChaosServer server, CancellationToken cancellationToken)
    {
        string node = $"{server.Node.Process?.Pid}";
        string all = $"$(ip netns pids {server.Node.Machine.Name})";
        string filter = kind switch
        {
            Faults.PauseNode => $"[ $pid = '{node}' ]",
            Faults.HangEngine => "grep -qs vpn.json /proc/$pid/cmdline",
            _ => "true",
        };

        // A process may exit between the listing and the signal.
        return await RunAsync(
            $"for pid in {all}; do if {filter}; then kill -STOP $pid || [ ! -e /proc/$pid ]; fi; done",
            $"for pid in {all}; do kill -CONT $pid || [ ! -e /proc/$pid ]; done",
            cancellationToken
        );
    }

    // Shrinking the file system to its content takes no memory. It fails if the node has written meanwhile.
    private Task<StartedFault> FillDiskAsync(string disk, CancellationToken cancellationToken) =>
        RunAsync(
            $"until mount -o remount,size=$(df --output=used -k {disk} | tail -1 | tr -d ' ')k {disk}; do sleep 0.1; done",
            $"mount -o remount,size={DiskSize} {disk}",
            cancellationToken
        );

    private StartedFault Ban(ChaosServer server, StartedFault firewall)
    {
        IPAddress[] addresses = [.. server.Addresses];
        Block(isBlocked: true);
        return new StartedFault("", () =>
        {
            Block(isBlocked: false);
            return firewall.End!();
        });

        void Block(bool isBlocked) =>
            Array.ForEach(addresses, address => fleet.Services.Censor.Block(address.ToString(), CensorEmulator.Networks, isBlocked));
    }

    // The border routes marked packets through the device. Only one lane has delays, so its name and the mark are free.
    private async Task<StartedFault> DelayAsync(string[] matches, int delayMs, CancellationToken cancellationToken)
    {
        Task line = DelayLine.RunAsync("delay", TimeSpan.FromMilliseconds(delayMs));
        StartedFault route = await RunAsync(
            """
            sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.delay.rp_filter=0
            ip link set delay up
            ip route add default dev delay table 1
            ip rule add fwmark 1 table 1
            """,
            "ip rule delete fwmark 1; ip link delete delay",
            cancellationToken
        );
        StartedFault mark = await FilterAsync(matches, "iifname != delay meta mark set 1", cancellationToken);
        return new StartedFault($"{delayMs} ms", () => Task.WhenAll(mark.End!(), route.End!(), line));
    }

    private Task<StartedFault> DropAsync(string[] matches, CancellationToken cancellationToken) =>
        FilterAsync(matches, "drop", cancellationToken);

    // Each fault has its own table, so faults that overlap end independently.
    private Task<StartedFault> FilterAsync(string[] matches, string action, CancellationToken cancellationToken)
    {
        string table = $"ip fault{Interlocked.Increment(ref _tables)}";
        string rules = string.Concat(matches.Select(match => $"{match} {action}; "));
        return RunAsync(
            $"nft 'table {table} {{ chain arrive {{ type filter hook prerouting priority 0; {rules}}}; }}'",
            $"nft delete table {table}",
            cancellationToken
        );
    }

    private async Task<StartedFault> RunAsync(string start, string end, CancellationToken cancellationToken)
    {
        await fleet.Network.World.RunAsync(start, cancellationToken);
        return new StartedFault("", () => fleet.Network.World.RunAsync(end, cancellationToken));
    }
}
