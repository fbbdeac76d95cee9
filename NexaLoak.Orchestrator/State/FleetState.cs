using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>
/// The orchestrator's replicated state machine. <see cref="Apply"/>, <see cref="Capture"/> and <see cref="Restore"/> are called by one thread; everything
/// else is safe from any thread.
/// </summary>
internal sealed class FleetState : ISnapshotStateMachine
{
    private readonly Lock _gate = new();
    private FleetView _view = new(0, FleetData.Empty);
    private KindAnnouncements _announcements = KindAnnouncements.None;
    private TaskCompletionSource? _changed;

    /// <summary>The newest view.</summary>
    public FleetView View => Volatile.Read(ref _view);

    /// <summary>What the nodes have said about the kinds of commands that they know.</summary>
    public KindAnnouncements Announcements => Volatile.Read(ref _announcements);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        Command? command = Parse(entry);
        Transition transition = command is null
            ? Transition.Refused(_view.Fleet, "The log entry is not a valid command.")
            : FleetCommands.Apply(_view.Fleet, command, entry.Term);
        if (command?.KindCase == Command.KindOneofCase.AnnounceKinds)
        {
            Volatile.Write(ref _announcements, _announcements.With(entry.Term, command.Proposer, command.AnnounceKinds));
        }

        Publish(new FleetView(entry.Index, transition.Fleet));
        return transition.Reply.ToByteArray();
    }

    /// <inheritdoc/>
    public IStateMachineSnapshot Capture()
    {
        FleetView view = _view;
        return StateMachineSnapshot.WrittenBy(content => SnapshotParts.Write(view, content));
    }

    /// <inheritdoc/>
    public void Restore(Stream content) => Publish(SnapshotParts.Read(content, _view.Fleet.Users));

    /// <summary>Puts a state in the place of the present one: on a server that does not vote, the part that it got from a voter.</summary>
    /// <param name="snapshot">That part.</param>
    /// <param name="users">The users, which don't come with every part.</param>
    public void Show(FleetSnapshot snapshot, FleetUsers users)
    {
        FleetView view = FleetSnapshotCodec.Decode(snapshot);
        Publish(new FleetView(view.AppliedIndex, view.Fleet with { Users = users }));
    }

    /// <summary>
    /// Completes with a view that is newer than <paramref name="appliedIndex"/>: at once when there is one, else after the next command.
    /// </summary>
    public async Task<FleetView> WaitForChangeAsync(ulong appliedIndex, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                if (_view.AppliedIndex > appliedIndex)
                {
                    return _view;
                }

                _changed ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                changed = _changed.Task;
            }

            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private static Command? Parse(in Entry entry)
    {
        try
        {
            return Command.Parser.ParseFrom(entry.Payload.Span);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private void Publish(FleetView view)
    {
        TaskCompletionSource? changed;
        lock (_gate)
        {
            _view = view;
            changed = _changed;
            _changed = null;
        }

        changed?.SetResult();
    }
}
