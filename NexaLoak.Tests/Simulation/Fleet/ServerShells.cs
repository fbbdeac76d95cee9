using System.Net;
using Google.Protobuf;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Shell;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>SSH to new servers, and their joining. Scripts succeed without output.</summary>
internal sealed class ServerShells(World world) : IServerShells
{
    private const string JoinCommand = "nexaloak join - --name ";

    // One piece, so that the real stopwatch of the bandwidth test measures nothing.
    private static readonly byte[] LineTestOutput = [.. new byte[8 << 10], .. "\nnexaloak-sent 0 0 1000 0\n"u8];

    public Task<IServerShell> ConnectAsync(
        IPEndPoint server,
        string user,
        SshKey hostKey,
        SshKey ownKey,
        CancellationToken cancellationToken
    ) =>
        world.At(server.Address.ToString()) is { HasBooted: true, IsGone: false, Order: { } order } found
        && !found.Faults.Has(FaultKind.Crash)
        && order.UserData.Contains(hostKey.PublicLine, StringComparison.Ordinal)
            ? Task.FromResult<IServerShell>(new Shell(this, found))
            : throw new ShellException("the connection is refused");

    public bool Join(Server server, string name, string token)
    {
        var join = new JoinFleet
        {
            SecretHash = JoinToken.TryParse(token, out JoinToken? parsed) ? ByteString.CopyFrom(parsed.SecretHash) : ByteString.Empty,
            Key = server.Key,
            Address = server.Addresses[0],
            ServicePort = 443,
            RaftPort = 7400,
            Provider = server.Account?.Name ?? "",
            AboveId = world.Log.Voters.Max(voter => voter.RaftId),
        };
        if (!Send(new Command { JoinFleet = join }))
        {
            return false;
        }

        server.Join(name, world.Fleet.Nodes[name].RaftId);
        return true;
    }

    private NodeProcess Leader => world.Log.Leader?.Process ?? throw new NotLeaderException(NodeId.None);

    private bool Send(Command command) => Leader.Request(command);

    private sealed class Shell(ServerShells shells, Server server) : IServerShell
    {
        public TimeSpan Latency => TimeSpan.FromMilliseconds(20);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        public Task<int> RunAsync(
            string command,
            Stream input,
            Action<ReadOnlyMemory<byte>> output,
            TimeSpan limit,
            CancellationToken cancellationToken
        )
        {
            using var reader = new StreamReader(input);
            string text = reader.ReadToEnd();
            if (text.Contains("nexaloak-sent", StringComparison.Ordinal))
            {
                output(LineTestOutput);
            }

            bool isJoin = command.StartsWith(JoinCommand, StringComparison.Ordinal);
            return Task.FromResult(!isJoin || shells.Join(server, command[JoinCommand.Length..].Split(' ')[0], text) ? 0 : 1);
        }
    }
}
