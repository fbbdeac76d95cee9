using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Workload;
using NUnit.Framework;

namespace NexaLoak.Tests.Benchmarks;

/// <summary>The cluster benchmark counts a run only if its writes changed the state.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class WriteCheckTests
{
    private const int WritesPerLoad = 15_000;

    [Test]
    public void The_writes_reach_every_key_before_one_repeats_and_never_repeat_a_value()
    {
        const int Keys = 10_000;
        var sequence = new WriteSequence(Keys);
        Write[] writes = [.. Enumerable.Range(0, 2 * Keys).Select(_ => sequence.Next())];
        IEnumerable<string> values = writes.Concat(Enumerable.Range(0, Keys).Select(Write.Initial)).Select(static write => write.Text);

        Assert.That(writes.Take(Keys).Select(static write => write.Key).Order(), Is.EqualTo(Enumerable.Range(0, Keys)));
        Assert.That(values.ToHashSet(), Has.Count.EqualTo(3 * Keys).And.All.Length.EqualTo(16));
    }

    [TestCase(1, false)]
    [TestCase(2, true)]
    [TestCase(3, false)]
    [TestCase(4, true)]
    public async Task Only_a_write_that_no_later_one_has_followed_can_be_the_last(long stored, bool isAccepted)
    {
        var sequence = new WriteSequence(1);
        sequence.Acknowledge(sequence.Next());
        Write slow = sequence.Next();
        sequence.Acknowledge(sequence.Next());
        Write newest = sequence.Next();
        sequence.Acknowledge(slow);
        sequence.Acknowledge(newest);

        Verification result = await sequence.VerifyAsync(
            key => Task.FromResult<string?>(new Write(key, stored).Text),
            static write => write.Text
        );

        Assert.That(result, Is.EqualTo(new Verification(1, isAccepted ? 0 : 1)));
    }

    [Test]
    public async Task A_cluster_that_applies_every_write_is_measured([Values(1, 2, 3, 16, 1024)] int payload)
    {
        Sample sample = await MeasureAsync(payload, applies: static _ => true);
        Assert.That(sample.Rate, Is.EqualTo(WritesPerLoad));
    }

    [Test]
    public void A_cluster_that_ignores_the_writes_after_the_warm_up_is_rejected([Values(1, 2, 3, 16, 1024)] int payload) =>
        Assert.That(
            () => MeasureAsync(payload, applies: static number => number <= WritesPerLoad),
            Throws.TypeOf<InvalidDataException>().With.Message.StartsWith("faulty has the last acknowledged value in only 0 of ")
        );

    [Test]
    public void A_cluster_that_drops_some_writes_is_rejected([Values(2, 3, 10, 100)] int period) =>
        Assert.That(() => MeasureAsync(16, applies: number => number % period != 0), Throws.TypeOf<InvalidDataException>());

    [Test]
    public void A_check_that_read_no_key_fails() =>
        Assert.That(() => new Verification(0, 0).RequireSuccess("any"), Throws.TypeOf<InvalidDataException>());

    private static async Task<Sample> MeasureAsync(int payload, Func<long, bool> applies)
    {
        await using var run = new LoadRun("faulty", new FaultyCluster(payload, applies), new Row(RowKind.Write, Payload: payload));
        await run.WarmUpAsync(TimeSpan.Zero);
        await run.AddSliceAsync(TimeSpan.Zero);
        return await run.FinishAsync(round: 1);
    }

    /// <summary>Acknowledges and counts every write, but applies only some.</summary>
    private sealed class FaultyCluster : ICluster, IMeasuredNode
    {
        private readonly Func<long, bool> _applies;
        private readonly RawTarget _target;
        private readonly WriteSequence _writes;
        private long _acknowledged;

        public FaultyCluster(int payload, Func<long, bool> applies)
        {
            (_applies, _target) = (applies, new RawTarget(this, payload));
            _writes = new WriteSequence(_target.Keys);
        }

        public bool Leads => true;

        public KeyValueState State { get; } = new();

        public long Syncs => -1;

        public long Messages => -1;

        public ValueTask<bool> WriteAsync(ReadOnlyMemory<byte> command)
        {
            if (_applies(++_acknowledged))
            {
                State.Apply(command.Span);
            }

            return new(true);
        }

        public ValueTask<bool> ReadAsync() => new(true);

        public Task WriteOnceAsync() => Task.CompletedTask;

        public async Task<LoadResult> LoadAsync(Row row, TimeSpan time)
        {
            for (int i = 0; i < WritesPerLoad; i++)
            {
                await _writes.SendAsync(_target);
            }

            return new LoadResult(WritesPerLoad, Seconds: 1, P50: 1, P99: 1, Failed: 0);
        }

        public Task<Usage> UsageAsync() => Task.FromResult(new Usage(TimeSpan.Zero, 0, 0, 0, _acknowledged));

        public Task<Verification> VerifyAsync() => _writes.VerifyAsync(_target.ReadAsync, _target.ValueOf);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
