using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Transport;

/// <summary>Applications whose node the cluster has removed.</summary>
[TestFixture]
[Slow]
public sealed class HostedRemovalTests
{
    /// <summary>The restart is long after the removal for a process that has seen nothing of it.</summary>
    [Test]
    [Long]
    public async Task An_application_that_was_removed_while_it_was_away_is_told_and_ends()
    {
        await using var cluster = new HostedCluster(3)
        {
            Configure = options => (options.StopWhenRemoved, options.Consensus) = (true, options.Consensus with { ElectionTicks = 30 }),
        };
        await cluster.StartAsync();
        await cluster.WriteAsync("first");
        await cluster.AllHold(["first"]);
        int leader = await cluster.LeaderAsync();
        int away = cluster.Ids.First(id => id != leader);
        await cluster.StopAsync(away);
        await cluster.Node(leader).ChangeMembershipAsync(ConfigurationChange.Empty.Remove(new NodeId((ulong)away)));

        await cluster.StartAsync(away);

        await Eventually.Holds(() => cluster.EndOf(away).IsCancellationRequested, "the application ends");
        string[] lines = [.. cluster.Logs[away].Warnings.Where(static line => line.Contains("has removed this node", StringComparison.Ordinal))];
        string left = string.Join(' ', cluster.Ids.Where(id => id != away));
        Assert.That(lines, Has.One.Contains($"its members are ({left})")
            .And.Contain("The node stops; to use it again, start it with an empty data directory")
            .And.Contain("Keep a copy"));
        Assert.That(cluster.Logs[away].Failures, Is.Empty);
        Assert.That(cluster.Node(away).Status.Failure, Is.Null);
    }
}
