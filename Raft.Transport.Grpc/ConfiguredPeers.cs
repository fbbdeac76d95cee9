using Microsoft.Extensions.Logging;
using Raft.Core.Membership;
using Raft.Transport.Grpc.Peers;

namespace Raft.Transport.Grpc;

/// <summary>Compares the application's peers with the addresses in the log, and decides whose addresses apply. Thread-safe.</summary>
internal sealed partial class ConfiguredPeers(LocalNode self, IReadOnlyDictionary<NodeId, Uri> peers)
{
    private readonly ILogger _logger = self.Logger;
    private readonly Dictionary<NodeId, string> _configured = peers.ToDictionary(peer => peer.Key, peer => PeerAddress.Format(peer.Value));
    private readonly Dictionary<NodeId, string> _reported = [];
    private readonly Lock _gate = new();

    /// <summary>The configuration with the addresses that apply. Logs each difference once.</summary>
    public ClusterConfiguration Resolve(ClusterConfiguration logged)
    {
        lock (_gate)
        {
            ReportAddresses(logged);
        }

        return !self.Options.PreferPeers || logged.IsEmpty
            ? logged
            : new ClusterConfiguration(
                logged.Voters,
                logged.VotersOutgoing,
                logged.Learners,
                logged.LearnersNext,
                logged.Witnesses,
                logged.Addresses.Where(address => !_configured.ContainsKey(address.Key))
            );
    }

    private void ReportAddresses(ClusterConfiguration logged)
    {
        foreach ((NodeId member, string text) in logged.Addresses)
        {
            string address = self.ReadAddress(text).Address is { } usable ? PeerAddress.Format(usable) : text;
            if (
                !_configured.TryGetValue(member, out string? configured)
                || configured == address
                || _reported.GetValueOrDefault(member) == text
            )
            {
                continue;
            }

            _reported[member] = text;
            if (self.Options.PreferPeers)
            {
                LogPeersApply(member, configured, text);
            }
            else if (!self.Options.PeersAreSeeds)
            {
                LogLogApplies(member, configured, text);
            }
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Peers gives node {Member} the address {Configured}, but the log has {Logged}, which applies. "
            + "If the node has moved, set Transport:PreferPeers on all nodes; otherwise correct Peers"
    )]
    private partial void LogLogApplies(NodeId member, string configured, string logged);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Node {Member} is reached at {Configured} from Peers (PreferPeers), and not at {Logged} from the log"
    )]
    private partial void LogPeersApply(NodeId member, string configured, string logged);
}
