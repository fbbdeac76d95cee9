using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.StateMachine;
using Raft.Testing;

namespace NexaLoak.Tests.Testing;

/// <summary>The testing package on checksums that would stop a correct replica.</summary>
internal sealed class ChecksumBugTests
{
    internal enum Bug
    {
        None,
        NotRestored,
        ProcessHashCode,
    }

    [TestCase(Bug.NotRestored, SimulationFailureKind.IncompleteSnapshot)]
    [TestCase(Bug.ProcessHashCode, SimulationFailureKind.NondeterministicApply)]
    public void A_checksum_that_differs_between_equal_states_is_found(Bug bug, SimulationFailureKind kind) =>
        Assert.That(
            Assert.Throws<SimulationFailedException>(() => Run(bug))!.Message,
            Does.StartWith($"{kind}:").And.Contain("fix ComputeChecksumAsync")
        );

    [Test]
    public void A_correct_checksum_passes() => Assert.That(Run(Bug.None).Restores, Is.Positive);

    private static SimulationReport Run(Bug bug) =>
        new ClusterSimulation<Total>(_ => new(bug), static random => [(byte)random.Next(256)], static total => $"{total.Sum}")
        {
            Seeds = 1,
            UseChildProcesses = bug == Bug.ProcessHashCode,
        }.Run();

    private sealed class Total(Bug bug) : ISnapshotStateMachine, IStateChecksum
    {
        private ulong _checksum;

        public ulong Sum { get; private set; }

        public ReadOnlyMemory<byte> Apply(in Entry entry)
        {
            Sum += entry.Payload.Span[0];
            _checksum = ~Sum + 1;
            return default;
        }

        public IStateMachineSnapshot Capture()
        {
            ulong sum = Sum;
            return StateMachineSnapshot.WrittenBy(content => content.Write(BitConverter.GetBytes(sum)));
        }

        public void Restore(Stream content)
        {
            using var reader = new BinaryReader(content);
            Sum = reader.ReadUInt64();
            _checksum = bug == Bug.NotRestored ? _checksum : ~Sum + 1;
        }

        public ValueTask<ulong> ComputeChecksumAsync(CancellationToken cancellationToken) =>
            new(bug == Bug.ProcessHashCode ? (uint)HashCode.Combine(Sum) : _checksum);
    }
}
