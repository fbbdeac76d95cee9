using NexaLoak.Benchmarks.Consensus;
using NUnit.Framework;

namespace NexaLoak.Tests.Core;

/// <summary>What a command costs beside time: a change that makes it more shall be seen here, and not in a benchmark months later.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class CostTests
{
    private static readonly byte[] Command = new byte[16];

    /// <summary>Entries, acknowledgement and news of the commit, for each of two followers.</summary>
    [Test]
    public void A_batch_takes_six_messages_and_a_write_on_each_node([Values(1, 64, 256)] int commands)
    {
        var cluster = new InMemoryCluster();
        cluster.Commit(Command, 1);
        (long messages, long writes) = (cluster.Messages, cluster.Writes);
        cluster.Commit(Command, commands);
        Assert.That((cluster.Messages - messages, cluster.Writes - writes), Is.EqualTo((6, 3)));
    }

    [Test]
    [Slow]
    public async Task A_steady_stream_of_commands_allocates_nothing([Values(1, 64)] int commands)
        => Assert.That(await OptimizedAllocations.MeasureAsync(commands), Is.Zero);
}
