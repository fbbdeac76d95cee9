using Raft.Core.StateMachine;

namespace Raft.Core.Sessions;

/// <summary>Sessions before a durable state machine. At startup, the session table comes from the stored position.</summary>
internal sealed class DurableSessionStateMachine(IDurableStateMachine inner, LogClock clock)
    : AsyncSessionStateMachine(inner, clock),
        IDurableStateMachine
{
    public async ValueTask<AppliedPosition> OpenAsync(CancellationToken cancellationToken)
    {
        AppliedPosition position = await inner.OpenAsync(cancellationToken).ConfigureAwait(false);

        // The node refuses a position without a session table.
        if (position.Index > 0 && PositionCodec.Decode(position).Sessions is { IsEmpty: false } sessions)
        {
            using var image = new MemoryStream(sessions.ToArray());
            Gate.Replace(SessionTableImage.Read(image));
        }

        return position;
    }

    public ValueTask FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);
}
