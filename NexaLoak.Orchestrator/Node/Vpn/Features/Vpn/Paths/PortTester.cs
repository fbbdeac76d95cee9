using System.Collections.Immutable;
using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Paths;

/// <summary>Tests from outside that the ports of each server's paths are open. Many hosting companies close all but a few.</summary>
internal sealed class PortTester(
    OfferedPaths paths,
    IReserveProbe probe,
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<PortTester> logger
) : Controller(time, logger)
{
    // The tests outlast a restart of the engine, and the time in which a node opens its own firewall.
    private const int FailuresUntilClosed = 3;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan TestInterval = TimeSpan.FromSeconds(30);

    private Dictionary<(string Address, string Port), Test> _tests = [];

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(RetryInterval).WhenAgreed(state, Command.KindOneofCase.ReportClosedPorts);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        (FleetData fleet, RaftStatus status) = (state.View.Fleet, raft.Status);
        ClientServer[] ports = status.IsReady ? [.. PortsToTest(fleet)] : [];
        FleetNode[] servers =
        [
            .. from node in fleet.Nodes.Values
            where status.IsReady && (ports.Length > 0 || !fleet.PathsOf(node.Name).ClosedPorts.IsEmpty)
            where fleet.Server(node) is { IsConnected: true, HasPublicAddress: true }
            where !Overload.IsReported(fleet, node.Name)
            where fleet.Vitals.GetValueOrDefault(node.Name) is not { Engine.Exit.Length: > 0 }
            where fleet.DocumentOn(node.Name).Version == fleet.Vpn.Version
            where OutsideTester.Of(fleet, node, status.Leader.Value)?.RaftId == raft.Id.Value
            select node,
        ];

        // A private server runs no Hysteria2. A server that is down has its closed ports tested, because they may be the reason.
        IEnumerable<Task<Test>> tests =
            from node in servers
            from entry in ports
            where fleet.Server(node).Works || entry.IsClosedOn(fleet.PathsOf(node.Name))
            where !(entry.IsDatagram && Disclosure.IsPrivate(fleet, node))
            select TestIfDueAsync(node.Address, entry, cancellationToken);
        _tests = (await Task.WhenAll(tests)).ToDictionary(test => (test.Address, test.Port));
        ILookup<string, Test> results = _tests.Values.ToLookup(test => test.Address);
        foreach (FleetNode node in servers)
        {
            ImmutableSortedSet<string> known = fleet.PathsOf(node.Name).ClosedPorts;
            string[] closed =
            [
                .. results[node.Address].Where(test => test.IsClosed ?? known.Contains(test.Port)).Select(test => test.Port),
            ];
            if (!known.SetEquals(closed))
            {
                proposer.TryForward(
                    new Command
                    {
                        ReportClosedPorts = new() { Server = node.Name, Ports = { closed } },
                    }
                );
            }
        }
    }

    // The service probes watch vpn.port.
    private IEnumerable<ClientServer> PortsToTest(FleetData fleet) =>
        paths
            .All(fleet)
            .Select(link => link.Server!)
            .Where(entry => CanBeTested(entry) && (entry.IsReserve || FleetVersion.IsActive(fleet, 6)))
            .Where(entry => entry.IsDatagram || entry.Port != fleet.NodeByRaftId(raft.Id.Value)?.ServicePort)
            .DistinctBy(entry => entry.PortName)
            .Take(PathCommands.MaxReserves);

    // Other transports over UDP answer only their own clients.
    private static bool CanBeTested(ClientServer entry) => !entry.HasFixedHost && (!entry.IsDatagram || entry.Network == "hysteria");

    private async Task<Test> TestIfDueAsync(string address, ClientServer entry, CancellationToken cancellationToken)
    {
        Test? last = _tests.GetValueOrDefault((address, entry.PortName));
        if (last is { IsClosed: not null } && Time.GetElapsedTime(last.At) < TestInterval)
        {
            return last;
        }

        bool answers = await probe.AnswersAsync(IPAddress.Parse(address), entry, cancellationToken);
        return new Test(address, entry.PortName, Time.GetTimestamp(), answers ? 0 : (last?.Failures ?? 0) + 1);
    }

    private sealed record Test(string Address, string Port, long At, int Failures)
    {
        /// <summary>Null while the failures are too few to tell.</summary>
        public bool? IsClosed => Failures is > 0 and < FailuresUntilClosed ? null : Failures > 0;
    }
}
