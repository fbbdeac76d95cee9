using System.Text;
using Raft.Core.Sessions;

namespace Raft.Testing.Replicas;

/// <summary>How to create and compare instances of the user's state machine. Child processes get a copy.</summary>
internal sealed record MachineDefinition(
    Func<ReplicaContext, object> Create,
    Func<object, string?> Query,
    bool CompareSnapshots,
    bool UseSessions
)
{
    /// <summary>In an update, the version that is active at first; 0 if that is the state machine's own.</summary>
    public int UpdatedFrom { get; init; }

    public static MachineDefinition Of<TMachine>(Func<ReplicaContext, TMachine> create, Func<TMachine, string?> query)
        where TMachine : class => new(create, machine => query((TMachine)machine), CompareSnapshots: true, UseSessions: true);

    /// <summary>What a message calls the entry with this payload.</summary>
    public string NameOf(byte[] payload) =>
        !UseSessions || !SessionCodec.TryDecode(payload, out SessionCommand command) ? $"command {Excerpt.Of(payload)}"
        : command.Kind == SessionCommandKind.Open ? "the opening of a session"
        : $"command {Excerpt.Of(command.Payload.ToArray())}";

    /// <summary>The state machine's own reply, or the status with which the sessions answered in its place.</summary>
    public byte[] Unwrap(ReadOnlyMemory<byte> reply) =>
        (UseSessions ? SessionCodec.DecodeReply(reply) : (SessionReply?)null) switch
        {
            null => reply.ToArray(),
            { Status: SessionStatus.Applied } applied => applied.Payload.ToArray(),
            { } other => Encoding.UTF8.GetBytes($"({other.Status})"),
        };
}
