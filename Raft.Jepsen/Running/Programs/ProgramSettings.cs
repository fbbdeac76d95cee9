using System.Globalization;
using Raft.Core.Membership;
using Raft.Core.Node.Rules;
using Raft.Jepsen.Running.Network;
using Raft.Jepsen.Running.Processes;
using Raft.Jepsen.Serving;

namespace Raft.Jepsen.Running.Programs;

/// <summary>Configures a user's program as a node, with environment variables that a .NET host reads as configuration.</summary>
internal static class ProgramSettings
{
    // Frequent comparisons let even a short run find replicas that differ.
    private static readonly TimeSpan ChecksumInterval = TimeSpan.FromSeconds(2);

    /// <param name="command">The program and its arguments.</param>
    /// <param name="node">The settings that the test node would get in its place.</param>
    /// <param name="network">Has the nodes' addresses.</param>
    /// <param name="violations">The directory in which the node reports a broken rule.</param>
    public static NodeLaunch Launch(IReadOnlyList<string> command, ServeOptions node, INodeNetwork network, string violations)
    {
        bool joins = node.Members.Count == 0;
        var settings = new Dictionary<string, object>
        {
            // A launch profile replaces the prefixed variable, and the plain one takes precedence over that and over appsettings.json.
            ["URLS"] = $"http://{node.Api}",
            ["ASPNETCORE_URLS"] = $"http://{node.Api}",
            ["Data"] = node.Data,

            // Not in the Raft section, because a program with an older library refuses settings that it does not know.
            [ViolationReport.DirectoryVariable] = violations,
            ["Raft:ClusterId"] = ServeOptions.ClusterId,
            ["Raft:NodeId"] = node.Id,
            ["Raft:NodeIdFrom"] = "Configuration",
            ["Raft:Join"] = joins,
            ["Raft:StopWhenRemoved"] = false,
            ["Raft:Listen"] = node.Peers.OwnEndPoint(node.Id),
            ["Raft:AdminToken"] = node.AdminToken!,
            ["Raft:Tls:Certificate"] = Path.Combine(node.Tls!, ServeOptions.CertificateFile),
            ["Raft:Tls:Key"] = Path.Combine(node.Tls!, ServeOptions.KeyFile),
            ["Raft:Tls:Authority"] = Path.Combine(node.Tls!, ServeOptions.AuthorityFile),
            ["Raft:TickInterval"] = node.Tick,
            ["Raft:MaxStaleness"] = node.MaxStaleness,
            ["Raft:ChecksumInterval"] = ChecksumInterval,
            ["Raft:Snapshots:Entries"] = node.SnapshotEntries,
            ["Raft:Consensus:TrailingEntries"] = node.TrailingEntries,
            ["Raft:Consensus:LeaseReads"] = node.Leases,
        };
        foreach (NodeId member in joins ? [node.Id] : node.Members)
        {
            settings[$"Raft:Peers:{member}"] = network.SharedAddressOf(member.Value);
        }

        return new NodeLaunch(node.Id.Value, node.Data, command)
        {
            IsUserProgram = true,
            Environment = settings.ToDictionary(
                static setting => setting.Key.Replace(":", "__", StringComparison.Ordinal),
                static setting => string.Create(CultureInfo.InvariantCulture, $"{setting.Value}")
            ),
        };
    }
}
