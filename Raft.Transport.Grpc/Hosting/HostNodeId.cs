using System.Globalization;
using System.Net;
using Microsoft.Extensions.Options;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>Derives the node's ID from the host name, before the options are validated. Looks up no name in DNS.</summary>
/// <param name="section">Path of the section, before the keys in messages.</param>
internal sealed class HostNodeId(string section) : IPostConfigureOptions<RaftHostOptions>
{
    public void PostConfigure(string? name, RaftHostOptions options)
    {
        if (options.NodeIdFrom == NodeIdSource.Configuration || options.VerifyBackup is [_, ..])
        {
            return;
        }

        if (options.NodeId != 0)
        {
            throw Invalid($"{section}:NodeId and {section}:NodeIdFrom are both set: remove one.");
        }

        string host = (options.HostName ?? Dns.GetHostName()).TrimEnd('.');
        options.NodeId = options.NodeIdFrom switch
        {
            NodeIdSource.HostOrdinal => FromOrdinal(host, PeersNamed(host, options)),
            NodeIdSource.PeerAddress => FromPeers(host, PeersNamed(host, options)),
            _ => throw Invalid($"{section}:NodeIdFrom is not valid: use Configuration, HostOrdinal or PeerAddress."),
        };
    }

    private ulong FromOrdinal(string host, List<string> peers)
    {
        string label = host.Split('.')[0];
        int hyphen = label.LastIndexOf('-');
        if (hyphen < 0 || !uint.TryParse(label.AsSpan(hyphen + 1), NumberStyles.None, CultureInfo.InvariantCulture, out uint ordinal))
        {
            throw Invalid(
                $"{section}:NodeIdFrom is HostOrdinal, but the host name '{host}' does not end in an ordinal, as kv-0 does: "
                    + $"run the node in a StatefulSet, or set {section}:HostName."
            );
        }

        ulong id = ordinal + 1UL;
        return peers.Count == 0 || peers.Contains(id.ToString(CultureInfo.InvariantCulture))
            ? id
            : throw Invalid(
                $"The host name '{host}' makes this node {id} (its ordinal plus 1), but {section}:Peers:{peers[0]} has its address: "
                    + $"renumber the peers of a new cluster, or set {section}:NodeIdFrom to PeerAddress."
            );
    }

    private ulong FromPeers(string host, List<string> peers)
    {
        if (peers.Count != 1)
        {
            string found = peers.Count == 0 ? "no address" : $"the addresses of nodes {string.Join(" and ", peers)}";
            throw Invalid(
                $"{section}:NodeIdFrom is PeerAddress, but the host name '{host}' matches {found} in {section}:Peers: "
                    + $"set {section}:HostName to the name in this node's address, or use {section}:NodeId instead."
            );
        }

        return ulong.TryParse(peers[0], NumberStyles.None, CultureInfo.InvariantCulture, out ulong id) && id != 0
            ? id
            : throw Invalid($"{section}:Peers:{peers[0]} names no node: use numbers from 1 as keys.");
    }

    /// <summary>The keys of the peers with exactly this name; if there is none, of those that differ only by a domain.</summary>
    private static List<string> PeersNamed(string host, RaftHostOptions options)
    {
        List<string> exact = [];
        List<string> partial = [];
        foreach ((string id, string text) in options.Peers)
        {
            if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? address) || address.HostNameType != UriHostNameType.Dns)
            {
                continue;
            }

            string peer = address.IdnHost.TrimEnd('.');
            if (peer.Equals(host, StringComparison.OrdinalIgnoreCase))
            {
                exact.Add(id);
            }
            else if (AddsDomain(peer, host) || AddsDomain(host, peer))
            {
                partial.Add(id);
            }
        }

        return exact.Count > 0 ? exact : partial;

        static bool AddsDomain(string longer, string shorter) => longer.StartsWith($"{shorter}.", StringComparison.OrdinalIgnoreCase);
    }

    private static OptionsValidationException Invalid(string problem) => new(Options.DefaultName, typeof(RaftHostOptions), [problem]);
}
