using System.Net;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>Gets the last lines of any server's log.</summary>
internal sealed class LogService(RecentLog own, NodeDescription self, FleetState state, VoterCalls voters, LogWishes wishes)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    /// <summary>Reads a server's log, wherever it is.</summary>
    /// <exception cref="OperatorException">There is no such server, or it does not answer.</exception>
    public async Task<IReadOnlyList<string>> ReadAsync(string server, CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        if (server == self.Name)
        {
            return own.Lines;
        }

        FleetNode node = fleet.Nodes.GetValueOrDefault(server)
            ?? throw OperatorException.NotFound(ServerNameError.Explain(fleet, server));
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Patience);
        try
        {
            return fleet.Membership.Votes(node) && IPEndPoint.TryParse(node.Profile.FleetAddress, out IPEndPoint? place)
                ? (await voters.AskAsync($"The log of {server}", async voter => await voter.ReadLogAsync(new ReadLogRequest(), cancellationToken: limit.Token), limit.Token, place).ConfigureAwait(false)).Lines
                : await wishes.WaitAsync(server, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw OperatorException.Unavailable($"{server} did not answer within {Patience.TotalSeconds:0} s.", error);
        }
    }

    /// <summary>This node's, for another voter.</summary>
    /// <exception cref="OperatorException">The caller is none.</exception>
    public ReadLogReply ShowTo(ByteString key) => state.View.Fleet is var fleet && fleet.Nodes.Values.Any(node => node.Profile.Key == key && !key.IsEmpty && fleet.Membership.Votes(node))
        ? new ReadLogReply { Lines = { own.Lines } }
        : throw new OperatorException("Only voters can read each other's logs.");
}
