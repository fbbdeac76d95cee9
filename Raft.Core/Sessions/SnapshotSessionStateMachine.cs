using Raft.Core.StateMachine;

namespace Raft.Core.Sessions;

/// <summary>A <see cref="SessionStateMachine"/> over a state machine that can be saved. Its snapshots begin with the sessions; the application's content follows.</summary>
internal sealed class SnapshotSessionStateMachine(ISnapshotStateMachine inner, LogClock clock) : SessionStateMachine(inner, clock), ISnapshotStateMachine
{
    public IStateMachineSnapshot Capture() =>
        new SessionSnapshot(CaptureTable(), inner.Capture() ?? throw new InvalidOperationException($"{nameof(Capture)} returned null."));

    public void Restore(Stream content)
    {
        Replace(SessionTableImage.Read(content));
        inner.Restore(content);
    }
}
