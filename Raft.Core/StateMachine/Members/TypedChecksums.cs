using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Core.Node.Checksums;

namespace Raft.Core.StateMachine.Members;

/// <summary>Computes the checksums of a typed state machine by member. Create it while the state is the initial one.</summary>
internal sealed class TypedChecksums
{
    private readonly Func<object> _state;
    private readonly JsonTypeInfo _stateType;
    private readonly JsonLayout _layout;
    private readonly MemberChecksum _initial = new();

    public TypedChecksums(Func<object> state, JsonTypeInfo stateType, JsonTypeInfo replyType)
    {
        (_state, _stateType, _layout, ReplyLayout) = (state, stateType, JsonLayout.Of(stateType), JsonLayout.Of(replyType));
        try
        {
            _initial = Compute(State, format: 0, CancellationToken.None).Members!;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The node still starts, and logs the error with each checksum that it causes to fail.
        }
    }

    public object State => _state();

    /// <summary>A later command may change a state that has been read.</summary>
    public required bool IsMutable { get; init; }

    public EnumNumbering Enums { get; init; } = EnumNumbering.None;

    public JsonLayout ReplyLayout { get; }

    /// <summary>Thread-safe.</summary>
    public StateChecksum Compute(object state, ulong format, CancellationToken cancellationToken)
    {
        var members = new MemberHasher(_layout);
        var checksum = new JsonChecksum(cancellationToken) { Members = members };
        using var writer = new Utf8JsonWriter(checksum);
        JsonSerializer.Serialize(writer, state, _stateType);
        writer.Flush();
        members.Append([], isLast: true);
        members.Root.Discount(_initial);
        return new StateChecksum(format, checksum.Value, members.Root)
        {
            HasNoNewMembers = members is { HasUnlistedMembers: false, Root.IsFullyUsed: true },
            Size = writer.BytesCommitted,
            Enums = Enums,
        };
    }

    /// <summary>The members of a snapshot whose data a restore drops.</summary>
    public string[] FindLostMembers(Stream snapshot, MemberChecksum? earlier)
    {
        var members = new MemberHasher(_layout);
        byte[] buffer = new byte[64 << 10];
        try
        {
            for (int length; (length = snapshot.Read(buffer)) > 0; )
            {
                members.Append(buffer.AsSpan(0, length));
            }
        }
        catch (JsonException)
        {
            // The restore has succeeded, so a subclass has a snapshot format of its own.
            return [];
        }

        return [.. members.Root.FindLostMembers(earlier)];
    }
}
