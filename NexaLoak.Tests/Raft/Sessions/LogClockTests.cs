using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Sessions;

/// <summary>At one log index the clock shows one time, however the replica got there.</summary>
public sealed class LogClockTests
{
    private const long LastTime = 9_000;

    private static readonly SessionCommand[] Log =
    [
        SessionCommand.Open(default),
        BatchMachine.Propose(1, 1, "a", time: 5_000),
        SessionReplica.At(LastTime, SessionCommand.KeepAlive(default, 1, 1)),
    ];

    [Test]
    public async Task A_durable_state_machine_opens_with_the_time_at_which_it_stopped()
    {
        var original = new BatchMachine();
        original.OnApply = batch =>
        {
            BatchMachine.ReadToEnd(batch);
            original.Stored = batch.Position;
        };
        await original.ApplyAsync(Log);

        var reopened = new BatchMachine { Stored = original.Stored };
        await ((IDurableStateMachine)reopened.Sessions).OpenAsync(default);

        Assert.That(new[] { original.Clock.GetTimestamp(), reopened.Clock.GetTimestamp() }, Has.All.EqualTo(LastTime));
    }

    [Test]
    public async Task An_asynchronous_state_machine_has_the_time_of_the_snapshot_during_and_after_a_restore()
    {
        var original = new BatchMachine();
        await original.ApplyAsync(Log);

        var restored = new BatchMachine();
        using MemoryStream content = Write(await original.Sessions.CaptureAsync(default));
        await restored.Sessions.RestoreAsync(content, PositionCodec.Encode(new LogId(1, 3), storageId: 0), default);

        Assert.That(new[] { restored.TimeInRestore, restored.Clock.GetTimestamp() }, Has.All.EqualTo(LastTime));
    }

    [Test]
    public void A_synchronous_state_machine_has_the_time_of_the_snapshot_after_a_restore()
    {
        (LogClock originalClock, LogClock restoredClock) = (new(), new());
        var original = (ISnapshotStateMachine)SessionStateMachine.Over(new TallyMachine(), originalClock);
        foreach ((int offset, SessionCommand command) in Log.Index())
        {
            original.Apply(new Entry(1, (ulong)offset + 1, EntryType.Command, SessionCodec.Encode(command)));
        }

        using MemoryStream content = Write(original.Capture());
        ((ISnapshotStateMachine)SessionStateMachine.Over(new TallyMachine(), restoredClock)).Restore(content);

        Assert.That(new[] { originalClock.GetTimestamp(), restoredClock.GetTimestamp() }, Has.All.EqualTo(LastTime));
    }

    private static MemoryStream Write(IStateMachineSnapshot snapshot)
    {
        using (snapshot)
        {
            var content = new MemoryStream();
            snapshot.WriteTo(content, default);
            content.Position = 0;
            return content;
        }
    }
}
