using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>
/// Announces this server's IPv6 address, which is empty if it has none, while the VPN port answers there. Also probes the IPv6 addresses of
/// the servers that it watches. Both reports are repeated until the state shows them.
/// </summary>
internal sealed class Ipv6Prober(
    Func<string> readOwnAddress,
    IIpv6Probe probe,
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<Ipv6Prober> logger
) : Controller(time, logger)
{
    // A server whose port closes withdraws its address before the others report a broken route.
    private const int OwnFailuresUntilDown = 3;
    private const int FailuresUntilDown = 5;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private Dictionary<string, int> _failures = [];

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).WhenAgreed(state, Command.KindOneofCase.AnnounceIpv6);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        if (!raft.Status.IsReady || fleet.NodeByRaftId(raft.Id.Value) is not { } self)
        {
            return;
        }

        string ownAddress = readOwnAddress();
        FleetNode[] targets = [.. Ipv6Probes.TargetsOf(fleet, self.Name)];
        IEnumerable<Task<(string, int)>> probes = targets
            .Select(node => (Address: fleet.Ipv6[node.Name], node.ServicePort))
            .Append((Address: ownAddress, self.ServicePort))
            .Where(target => target.Address.Length > 0)
            .DistinctBy(target => target.Address)
            .Select(target => CountFailuresAsync(target.Address, target.ServicePort, cancellationToken));
        _failures = (await Task.WhenAll(probes)).ToDictionary();
        Announce(fleet, ownAddress, fleet.Ipv6.GetValueOrDefault(self.Name, ""));
        Report(fleet, self.Name, targets);
    }

    private async Task<(string, int)> CountFailuresAsync(string address, int port, CancellationToken cancellationToken)
    {
        bool answers = await probe.AnswersAsync(new IPEndPoint(IPAddress.Parse(address), port), cancellationToken);
        return (address, answers ? 0 : _failures.GetValueOrDefault(address) + 1);
    }

    private void Announce(FleetData fleet, string ownAddress, string known)
    {
        string current = _failures.GetValueOrDefault(ownAddress) switch
        {
            // After a swap, each server has to release its old address before the other can have it.
            0 when ownAddress != known && fleet.Ipv6.ContainsValue(ownAddress) => "",
            0 => ownAddress,
            < OwnFailuresUntilDown => known,
            _ => "",
        };
        if (current != known)
        {
            proposer.TryForward(new Command { AnnounceIpv6 = new AnnounceIpv6 { Address = current } });
        }
    }

    private void Report(FleetData fleet, string self, FleetNode[] targets)
    {
        Ipv6Observation[] results =
        [
            .. from target in targets
            let address = fleet.Ipv6[target.Name]
            let isUp = _failures[address] is > 0 and < FailuresUntilDown
                ? Ipv6Probes.ResultOf(fleet, self, target.Name)
                : _failures[address] == 0
            where isUp is not null
            select new Ipv6Observation { Address = address, IsUp = isUp.Value },
        ];
        HashSet<Ipv6Report> known = [.. fleet.Ipv6Reports.Where(report => report.Key.Observer == self).Select(report => report.Value)];
        if (!known.SetEquals(results.Select(result => new Ipv6Report(result.Address, result.IsUp))))
        {
            proposer.TryForward(new Command { ReportIpv6 = new ReportIpv6 { Observations = { results } } });
        }
    }
}
