using System.Text;
using NUnit.Framework;
using Raft.Core.Node.Recovery;
using Raft.Core.Sessions;

namespace NexaLoak.Tests.Sessions;

/// <summary>Indexes, and so session IDs, repeat after a recovery, in a group that is created again, and in two restores.</summary>
internal sealed class RestoredSessionTests
{
    [TestCase(0UL)]
    [TestCase(ClusterBackup.IndexGap)]
    public async Task A_client_of_a_lost_history_expires_instead_of_getting_another_clients_reply(ulong index)
    {
        var time = new ManualTimeProvider();
        var first = new SessionReplica { Index = index };
        SessionReplica second = first.Copy();
        using var earlier = new SessionClient(first.Apply(SessionClient.EncodeOpen(time)), time);
        time.Advance(TimeSpan.FromMinutes(1));
        using var later = new SessionClient(second.Apply(SessionClient.EncodeOpen(time)), time);
        Assert.That(later.Id, Is.EqualTo(earlier.Id));

        Assert.That(await SendAsync(later, second, "later"), Is.EqualTo("1:later"));
        Assert.That(() => SendAsync(earlier, second, "earlier"), Throws.TypeOf<SessionExpiredException>());

        second.Apply(earlier.EncodeKeepAlive());
        Assert.That(await SendAsync(later, second.Copy(), "after a snapshot"), Is.EqualTo("2:after a snapshot"));
    }

    [Test]
    public async Task A_retry_after_a_restore_is_applied_once_and_its_reply_is_released()
    {
        var cluster = new SessionReplica { Index = ClusterBackup.IndexGap };
        using var client = new SessionClient(cluster.Apply(SessionClient.EncodeOpen()));
        SessionRequest request = await client.BeginAsync(SessionReplica.Bytes("a"));
        cluster.Apply(client.Encode(request));

        client.TryComplete(request, cluster.Apply(client.Encode(request)), out ReadOnlyMemory<byte> reply);
        cluster.Apply(client.EncodeKeepAlive());

        Assert.That((Encoding.UTF8.GetString(reply.Span), cluster.Machine.ReplyBytes), Is.EqualTo(("1:a", 0L)));
    }

    [Test]
    public async Task A_late_reply_to_an_answered_command_does_not_end_the_session()
    {
        var cluster = new SessionReplica { Index = ClusterBackup.IndexGap };
        using var client = new SessionClient(cluster.Apply(SessionClient.EncodeOpen()));
        SessionRequest request = await client.BeginAsync(SessionReplica.Bytes("a"));
        byte[] attempt = client.Encode(request);
        client.TryComplete(request, cluster.Apply(attempt), out _);
        await SendAsync(client, cluster, "b");

        Assert.That(() => client.TryComplete(request, cluster.Apply(attempt), out _), Throws.InvalidOperationException);
        Assert.That(await SendAsync(client, cluster, "c"), Is.EqualTo("3:c"));
    }

    private static async Task<string> SendAsync(SessionClient client, SessionReplica cluster, string text)
    {
        SessionRequest request = await client.BeginAsync(SessionReplica.Bytes(text));
        Assert.That(client.TryComplete(request, cluster.Apply(client.Encode(request)), out ReadOnlyMemory<byte> reply), Is.True);
        return Encoding.UTF8.GetString(reply.Span);
    }
}
