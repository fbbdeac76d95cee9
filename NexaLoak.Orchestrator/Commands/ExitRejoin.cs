using System.Net;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Remote;
using static NexaLoak.Orchestrator.Remote.SshSession;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>Makes exit nodes trust what one voter trusts. They keep their keys and files, and their users stay connected.</summary>
internal sealed class ExitRejoin(string authority, string revocations, string voters)
{
    /// <summary>Reads the CA, the revocations and the list of voters.</summary>
    /// <exception cref="OperatorException">The voter's files cannot be read.</exception>
    public static async Task<ExitRejoin> ReadAsync(FleetServer voter, SshSession session, NodeStatus status, CancellationToken cancellation)
    {
        IEnumerable<KnownVoter> voters =
            from server in status.Servers ?? []
            where server.FleetAddress is not null
            select new KnownVoter(
                server.Id,
                status.Nodes.First(node => node.Name == server.Id).RaftId,
                IPEndPoint.Parse(server.FleetAddress!)
            );
        return new ExitRejoin(
            await RunAsync(session, voter, "cat \"$authority\"", cancellation),
            await RunAsync(session, voter, "[ ! -e revoked.pem ] || cat revoked.pem", cancellation),
            VoterList.Format(voters)
        );
    }

    /// <summary>Replaces them on an exit node, and restarts its node.</summary>
    /// <exception cref="OperatorException">The login or a step failed.</exception>
    public async Task ApplyAsync(FleetServer exit, CancellationToken cancellation)
    {
        string script = $$"""
            [ ! -d raft ] || grep -qsx exit standing || { echo 'It is a voter of the old fleet, and must join as a new server.'; exit 1; }
            draft="$(mktemp)"
            trap 'rm -f "$draft"; systemctl start nexaloak' EXIT
            put() { printf %s "$2" >"$draft"; install -T -m 0600 -o "$(stat -c %u .)" -g "$(stat -c %g .)" "$draft" "$1"; }
            systemctl stop nexaloak
            put "$authority" {{Quote(authority)}}
            put revoked.pem {{Quote(revocations)}}
            put {{VoterList.FileName}} {{Quote(voters)}}
            """;
        await using SshSession session = await OpenAsync(exit.Target, cancellation);
        await RunAsync(session, exit, script, cancellation);
    }

    private static async Task<string> RunAsync(SshSession session, FleetServer server, string script, CancellationToken cancellation)
    {
        // Without the package, 'init' and 'join' put the data directory beside the CA's certificate.
        string directory = server.DataDirectory == PackageLayout.DataDirectory ? PackageLayout.ConfigurationDirectory : "..";
        SshResult result = await session.RunAsRootAsync(
            $"set -e; cd {Quote(server.DataDirectory)}; authority={directory}/ca.crt\n{script}",
            input: null,
            cancellation
        );
        return result.ExitCode == 0 ? result.Output : throw new OperatorException($"A command failed on {server.Target}: {result.Reason}");
    }
}
