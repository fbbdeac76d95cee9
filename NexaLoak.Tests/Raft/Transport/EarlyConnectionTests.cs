using NUnit.Framework;
using Raft.Transport.Grpc;

namespace NexaLoak.Tests.Transport;

/// <summary>Voters connect to each other at startup.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class EarlyConnectionTests
{
    [Test]
    public async Task A_voter_connects_before_its_first_message()
    {
        await using var cluster = new TransportCluster(2);
        await cluster.StartAsync(2);

        TransportNode one = await StartVoterAsync(cluster);

        await Eventually.Holds(
            () => one.Log.Informations.Any(line => line.Contains("Connected to node 2", StringComparison.Ordinal)),
            "it connects"
        );
    }

    [Test]
    public async Task A_peer_that_starts_later_gets_the_first_message_without_a_backoff()
    {
        await using var cluster = new TransportCluster(2);
        TransportNode one = await StartVoterAsync(cluster);
        await Eventually.Holds(() => one.Log.Warnings.Any(), "the early attempt fails");
        TransportNode two = await cluster.StartAsync(2);

        one.Transport.Send(TransportCluster.Heartbeat(1, 2));

        await Eventually.Holds(() => !two.Listener.Messages.IsEmpty, "the message arrives");
        Assert.That(one.Listener.Unreachable, Is.Empty);
    }

    private static async Task<TransportNode> StartVoterAsync(TransportCluster cluster)
    {
        GrpcTransportOptions options = TransportCluster.FastOptions();
        options.ReconnectDelay = options.MaxReconnectDelay = TimeSpan.FromHours(1);
        TransportNode node = await cluster.StartAsync(1, options, startTransport: false);
        node.Transport.UpdateMembers(cluster.Configuration(1, 2));
        node.Transport.Start(node.Listener);
        return node;
    }
}
