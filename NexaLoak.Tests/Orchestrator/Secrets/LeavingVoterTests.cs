using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Secrets;

/// <summary>A voter that is being removed needs the REALITY key and the certificate while it still serves.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class LeavingVoterTests
{
    private const long Due = FleetBuilder.Time + 600_000;

    [TestCase(false, Due - 1, true)]
    [TestCase(false, Due, false)]
    [TestCase(true, Due - 1, false)]
    public void It_has_the_state_key_until_its_removal_is_due_unless_it_was_seized(bool isSeized, long nowUnixMs, bool hasKey)
    {
        var log = new FakeLog();
        log.AddHealthyNodes(3);
        log.Send(FleetBuilder.Agree());
        log.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } });
        log.Send(new Command { DescribeNode = new DescribeNode { SealKey = ByteString.CopyFromUtf8("key") } }, proposer: 3);

        var remove = new RemoveNode
        {
            Name = "n3",
            DueUnixMs = Due,
            IsSeized = isSeized,
        };
        Assert.That(log.Send(new Command { RemoveNode = remove }).Reason, Is.Empty);

        Assert.That(StateKeyController.Readers(log.State.View.Fleet, nowUnixMs).ContainsKey("n3"), Is.EqualTo(hasKey));
    }
}
