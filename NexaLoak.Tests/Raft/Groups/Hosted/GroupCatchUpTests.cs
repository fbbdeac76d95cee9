using System.Diagnostics;
using NexaLoak.Tests.Transport;
using NUnit.Framework;
using Raft.Core.Groups;
using Raft.Core.Node;

namespace NexaLoak.Tests.Groups.Hosted;

/// <summary>Counts the bytes that a restarted node gets over a slow link, while the groups take writes.</summary>
[Slow]
internal sealed class GroupCatchUpTests
{
    private const int CommandBytes = 16 << 10;
    private const int WritesMeanwhile = 64;

    /// <summary>The backlog is several times the queues, as at full size. The timeouts are long, so that load changes no leader.</summary>
    [TestCase(false)]
    [TestCase(true)]
    [Long]
    public Task Groups_send_their_backlog_once(bool fromSnapshots) =>
        CatchUpAsync(
            fromSnapshots,
            groupCount: 8,
            bytesEach: 1 << 20,
            "Raft:Transport:MaxFrameBytes=524288",
            "Raft:Transport:MaxQueuedBytes=524288",
            "Raft:Transport:KeepAliveTimeout=00:00:30",
            "Raft:Consensus:MaxEntryBytes=32768",
            "Raft:Consensus:MaxAppendBytes=65536",
            "Raft:Consensus:MaxInflightBytes=262144",
            "Raft:Consensus:MaxInflightSnapshotChunks=4",
            "Raft:Consensus:ElectionTicks=30",
            "Raft:Groups:BalanceLeaders=false"
        );

    [TestCase(false)]
    [TestCase(true)]
    [Nightly]
    public Task Groups_send_their_backlog_once_at_full_size(bool fromSnapshots) => CatchUpAsync(fromSnapshots, 64, bytesEach: 2 << 20);

    private static async Task CatchUpAsync(bool fromSnapshots, int groupCount, int bytesEach, params string[] settings)
    {
        await using var cluster = new GrpcGroupCluster();
        await using var link = new FreezableProxy(cluster.Listeners[3]) { BytesPerSecond = 100_000_000 / 8 };
        cluster.Addresses[3] = link.EndPoint;
        cluster.Settings.AddRange([.. settings, "Raft:Groups:TrailingEntries=0", "Raft:Consensus:TrailingEntries=0"]);
        cluster.Settings.Add("Raft:Consensus:MaxTrailingEntries=0");
        await cluster.StartAsync(1, 2, 3);
        RaftGroup[] groups = await Task.WhenAll(Enumerable.Range(0, groupCount).Select(i => cluster[1].CreateAsync($"g{i}")));
        await Task.WhenAll(groups.Select(group => cluster[3].GetAsync(group.Name)));
        await cluster.StopAsync(3);
        await Task.WhenAll(groups.Select(group => FillAsync(cluster, group, bytesEach, fromSnapshots)));

        // The proxy has accepted connections that lead nowhere.
        link.Freeze();
        await cluster.StartAsync(3);
        link.Cut();
        (long before, long began, long backlog) = (link.BytesToTarget, Stopwatch.GetTimestamp(), (long)groupCount * bytesEach);
        link.Thaw();
        Task<TimeSpan> writing = WriteMeanwhileAsync(groups, () => (double)(link.BytesToTarget - before) / backlog);
        await cluster.WhenReadyAsync(3);

        Assert.That(cluster[3].List().Count(group => group.GetStateMachine<Ballast>().Bytes >= bytesEach), Is.EqualTo(groupCount));
        TimeSpan took = Stopwatch.GetElapsedTime(began);
        TimeSpan longestWrite = await writing;
        await Task.WhenAll(cluster[3].List().Select(static group => group.Raft.WhenReadyAsync()));
        double sent = (double)(link.BytesToTarget - before) / backlog;
        TestContext.Out.WriteLine($"{sent:F3} x backlog in {took.TotalSeconds:F1} s; longest write {longestWrite.TotalSeconds:F2} s");
        Assert.That(sent, Is.InRange(1, 1.15));
    }

    private static async Task FillAsync(GrpcGroupCluster cluster, RaftGroup group, int bytes, bool compacts)
    {
        for (int written = 0; written < bytes; written += 8 * CommandBytes)
        {
            await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => group.Client.ProposeAsync(new byte[CommandBytes]).AsTask()));
        }

        foreach (int node in compacts ? new[] { 1, 2 } : [])
        {
            await (await cluster[node].GetAsync(group.Name))!.Raft.TakeSnapshotAsync();
        }
    }

    /// <summary>Paced by the catch-up and not by time, so that a slow machine sends no more. Returns the longest write.</summary>
    private static async Task<TimeSpan> WriteMeanwhileAsync(RaftGroup[] groups, Func<double> progress)
    {
        TimeSpan longest = TimeSpan.Zero;
        for (int i = 0; i < WritesMeanwhile; i++)
        {
            await Eventually.Holds(() => progress() * WritesMeanwhile >= i, "the catch-up goes on");
            long began = Stopwatch.GetTimestamp();
            await groups[i % groups.Length].Client.ProposeAsync(new byte[100]);
            longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, Stopwatch.GetElapsedTime(began).Ticks));
        }

        return longest;
    }
}
