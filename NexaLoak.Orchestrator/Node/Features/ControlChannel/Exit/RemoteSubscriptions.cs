using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>Asks a voter for a user's subscription: a server that does not vote knows too little to write it.</summary>
internal sealed class RemoteSubscriptions(VoterCalls voters) : ISubscriptions
{
    /// <inheritdoc/>
    public Task<Subscription?> FindAsync(SubscriptionQuery query, CancellationToken cancellationToken) => voters.AskAsync(
        "The subscription",
        async voter =>
        {
            var request = new SubscribeRequest
            {
                Token = query.Token, Agent = query.Agent, Accept = query.Accept, Host = query.Host, Form = query.Form, Network = query.Network, Country = query.Country,
            };
            SubscribeReply reply = await voter.SubscribeAsync(request, cancellationToken: cancellationToken);
            return reply.IsFound
                ? new Subscription(reply.ContentType, reply.Headers.ToDictionary(header => header.Name, header => header.Value), reply.Body) { Status = reply.Status == 0 ? 200 : (int)reply.Status }
                : null;
        },
        cancellationToken);
}
