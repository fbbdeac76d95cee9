using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>Asks the voters for a user's subscription, over connections that are kept open.</summary>
internal sealed class RemoteSubscriptions(VoterList voters, VoterConnections connections, IRaft raft, TimeProvider time) : IVoterSubscriptions
{
    private readonly VoterRace _race = new(time);

    /// <inheritdoc/>
    public async Task<Subscription?> FindAsync(SubscriptionQuery query, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var request = new SubscribeRequest
        {
            Token = query.Token, Agent = query.Agent, Accept = query.Accept, Host = query.Host, Form = query.Form, Network = query.Network, Country = query.Country,
            Language = query.Language, MayNeedIpv6 = query.MayNeedIpv6, DeviceId = query.Device.Id, DeviceModel = query.Device.Model,
        };
        SubscribeReply reply = await _race.RunAsync(
            voters.Current.Select(voter => voter.Place),
            async (voter, end) => await connections.Start(voter, client => client.SubscribeAsync(request, cancellationToken: end)),
            expectsCurrent: raft.Status.IsReady,
            timeout,
            cancellationToken);
        if (!reply.IsFound)
        {
            return reply.IsStale ? throw new OperatorException("The voter that answers has no majority, and may not know this user yet.") : null;
        }

        return new Subscription(reply.ContentType, reply.Headers.ToDictionary(header => header.Name, header => header.Value), reply.Body)
        {
            Status = reply.Status == 0 ? StatusCodes.Status200OK : (int)reply.Status,
            ServedUser = reply.ServedUser,
        };
    }
}
