using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>
/// Announces this server's IPv6 address, which is empty if it has none, while the VPN port answers there. Also probes the IPv6 addresses of
/// the servers that it watches, and their keys at changed addresses. Both reports are repeated until the state shows them.
/// </summary>
internal sealed class Ipv6Prober(
    Func<string> readOwnAddress,
    IIpv6Probe probe,
    IAddressVerifier verifier,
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

    private Dictionary<(string Server, string Address), int> _failures = [];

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
        IEnumerable<Task<((string, string), int)>> probes = targets
            .Select(node => CountFailuresAsync(node, fleet.Ipv6[node.Name], node.MustProveIpv6, cancellationToken))
            .Concat(ownAddress.Length > 0 ? [CountFailuresAsync(self, ownAddress, needsProof: false, cancellationToken)] : []);
        _failures = (await Task.WhenAll(probes)).ToDictionary();
        Announce(fleet, self, ownAddress);
        Report(fleet, self.Name, targets);
    }

    private async Task<((string, string), int)> CountFailuresAsync(
        FleetNode server,
        string address,
        bool needsProof,
        CancellationToken cancellationToken
    )
    {
        bool answers =
            await probe.AnswersAsync(new IPEndPoint(IPAddress.Parse(address), server.ServicePort), cancellationToken)
            && (!needsProof || await verifier.AnswersAsync(server, address, cancellationToken));
        return ((server.Name, address), answers ? 0 : _failures.GetValueOrDefault((server.Name, address)) + 1);
    }

    private void Announce(FleetData fleet, FleetNode self, string ownAddress)
    {
        string known = fleet.Ipv6.GetValueOrDefault(self.Name, "");
        string current = _failures.GetValueOrDefault((self.Name, ownAddress)) switch
        {
            // After a swap, each server has to release its old address before the other can have it.
            0 when Ipv6Commands.IsTaken(fleet, self, ownAddress) => "",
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
            let failures = _failures[(target.Name, address)]
            let isUp = failures is > 0 and < FailuresUntilDown ? Ipv6Probes.ResultOf(fleet, self, target.Name) : failures == 0
            where isUp is not null
            select new Ipv6Observation
            {
                Address = address,
                IsUp = isUp.Value,
                ProvenBy = target.MustProveIpv6 && failures == 0 ? target.Name : "",
            },
        ];
        HashSet<Ipv6Report> known = [.. fleet.Ipv6Reports.Where(report => report.Key.Observer == self).Select(report => report.Value)];
        if (!known.SetEquals(results.Select(result => new Ipv6Report(result.Address, result.IsUp))))
        {
            proposer.TryForward(new Command { ReportIpv6 = new ReportIpv6 { Observations = { results } } });
        }
    }
}
