using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using NUnit.Framework;
using Raft.Core.Groups;
using Raft.Core.Hosting;
using Raft.Core.Node;
using Raft.Core.StateMachine;
using Raft.Transport.Grpc.Hosting;
using static NexaLoak.Tests.Groups.Hosted.GroupCluster;

namespace NexaLoak.Tests.Groups.Hosted;

[Parallelizable(ParallelScope.All)]
internal sealed class GroupHostingTests
{
    [Test]
    public async Task Bad_names_and_groups_beyond_the_limit_are_refused()
    {
        await using var cluster = new GroupCluster();
        cluster.Configure = static options => options.Groups = options.Groups with { MaxGroups = 2 };
        await cluster.StartAsync(1, 2, 3);
        foreach (string name in new[] { "", "a\nb", "\ud800", new string('é', 65) })
        {
            Assert.That(() => cluster[1].CreateAsync(name), Throws.ArgumentException.With.Message.Contains("128 bytes"));
        }

        Task<RaftGroup>[] creations = [.. Enumerable.Range(0, 6).Select(i => cluster[(i % 3) + 1].CreateAsync($"../{i}/é"))];
        await ((Task)Task.WhenAll(creations)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        Assert.That(creations.Count(static creation => creation.IsCompletedSuccessfully), Is.EqualTo(2));
        Assert.That(creations.Count(static creation => creation.Exception?.Message.Contains("the limit is 2") == true), Is.EqualTo(4));
    }

    [Test]
    public async Task Calls_without_a_majority_time_out()
    {
        await using var cluster = new GroupCluster();
        cluster.Configure = static options => options.Groups = options.Groups with { Timeout = RealTime.Tick };
        await cluster.StartAsync(1);

        await Assert.ThatAsync(
            () => cluster[1].CreateAsync("orders"),
            Throws.TypeOf<OutcomeUnknownException>().With.Message.Contains("majority")
        );
        await Assert.ThatAsync(() => cluster[1].RemoveAsync("orders"), Throws.TypeOf<OutcomeUnknownException>());
        await Assert.ThatAsync(() => cluster[1].GetAsync("orders"), Throws.TypeOf<NotLeaderException>());
        Assert.That((await CheckAsync(cluster)).Status, Is.EqualTo(HealthStatus.Unhealthy));
    }

    [Test]
    public async Task A_failed_group_degrades_the_node_and_can_be_removed()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);
        RaftGroup[] groups = await cluster.CreateAsync(2);
        Assert.That(groups[0].GetStateMachine<WordSet>().Group.Name, Is.EqualTo("g0"));
        groups[0].GetStateMachine<WordSet>().IsPoisoned = true;

        await WriteAsync((await cluster[2].GetAsync("g0"))!, "one");
        await WriteAsync(groups[1], "one");

        await Eventually.ReadsAsync(
            () => CheckAsync(cluster),
            static entry => entry.Status == HealthStatus.Degraded && entry.Description!.Contains("g0: The replica has failed"),
            "the check names the group"
        );
        await Assert.ThatAsync(() => cluster[1].CreateAsync("g0"), Throws.TypeOf<RaftStoppedException>().With.Message.Contains("poisoned"));
        Assert.That(await cluster[1].RemoveAsync("g0"), Is.True);
        await Eventually.ReadsAsync(() => CheckAsync(cluster), static entry => entry.Status == HealthStatus.Healthy, "the node is healthy");
    }

    [Test]
    public async Task All_groups_share_one_series_per_metric()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);
        RaftGroup[] groups = await cluster.CreateAsync(6);
        await Task.WhenAll(groups.Select(static group => WriteAsync(group, "one")));
        await cluster[1].RemoveAsync("g0");
        List<(string Series, long Value)> measured = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument is { Meter.Name: RaftDiagnostics.MeterName, IsObservable: true })
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => measured.Add((SeriesOf(instrument, tags), value)));
        listener.Start();

        listener.RecordObservableInstruments();

        measured.RemoveAll(each => !each.Series.Contains(cluster.Id, StringComparison.Ordinal));
        Assert.That(measured.Select(static each => each.Series), Is.Unique);
        Assert.That(measured, Does.Contain(($"raft.groups 1 {cluster.Id} all", 5L)));
        Assert.That(measured.Count(static each => each.Series.StartsWith("raft.term ", StringComparison.Ordinal)), Is.EqualTo(3));
        Assert.That(measured.Where(IsElectionsOfGroups).Sum(static each => each.Value), Is.GreaterThanOrEqualTo(6));

        static string SeriesOf(Instrument instrument, ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
            $"{instrument.Name} {string.Join(' ', tags.ToArray().Select(static tag => tag.Value))}";

        static bool IsElectionsOfGroups((string Series, long Value) each) =>
            each.Series.Split(' ') is [RaftDiagnostics.ElectionsWon, _, _, "all"];
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Groups_run_asynchronous_state_machines(bool sessions)
    {
        await using var cluster = new GroupCluster { UseGroups = raft => raft.UseGroups<AsyncCounter>(sessions) };
        await cluster.StartAsync(1, 2, 3);
        RaftGroup group = await cluster[1].CreateAsync("orders");

        await (sessions ? RetryAsync(async () => await group.Client.ProposeAsync("one"u8.ToArray())) : WriteAsync(group, "one"));

        Assert.That(
            (await cluster[2].GetAsync("orders"))!.GetStateMachine<AsyncCounter>().Bytes,
            Is.Positive.And.Matches<int>(n => n % 3 == 0)
        );
    }

    [Test]
    public async Task Wrong_registrations_name_the_remedy()
    {
        Assert.That(() => Builder().UseGroups<string>(), Throws.ArgumentException.With.Message.Contains("IStateMachine"));
        Assert.That(
            () => Builder().UseGroups<WordSet>().UseGroups<WordSet>(),
            Throws.InvalidOperationException.With.Message.Contains("once")
        );
        await using var both = new GroupCluster { UseGroups = static raft => raft.UseGroups<WordSet>().UseStateMachine<GroupCatalog>() };
        await Assert.ThatAsync(() => both.StartAsync(1), Throws.InvalidOperationException.With.Message.Contains("without UseStateMachine"));
        await using var stopping = new GroupCluster { Configure = static options => options.StopWhenRemoved = true };
        await Assert.ThatAsync(
            () => stopping.StartAsync(1),
            Throws.TypeOf<OptionsValidationException>().With.Message.Contains("StopWhenRemoved")
        );

        static IRaftBuilder Builder() => new ServiceCollection().AddRaft(static _ => { });
    }

    private static async Task<HealthReportEntry> CheckAsync(GroupCluster cluster) =>
        (await cluster.Services(1).GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["raft-groups"];

    private sealed class AsyncCounter : IAsyncStateMachine
    {
        public int Bytes { get; private set; }

        public async ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken)
        {
            await Task.Yield();
            foreach (var command in batch)
            {
                Bytes += command.Payload.Length;
            }
        }

        public ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
