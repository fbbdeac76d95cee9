using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Core.Node.Checksums;

namespace Raft.Core.StateMachine.Members;

/// <summary>Computes the checksums of a typed state machine by member. Create it while the state is the initial one.</summary>
internal sealed class TypedChecksums
{
    private readonly Func<object> _state;
    private readonly JsonTypeInfo _stateType;
    private readonly JsonTypeInfo? _completeType;
    private readonly JsonLayout _layout;
    private readonly MemberChecksum _initial = new();

    public TypedChecksums(Func<object> state, JsonTypeInfo stateType, JsonTypeInfo replyType)
    {
        (_state, _stateType, _layout, ReplyLayout) = (state, stateType, JsonLayout.Of(stateType), JsonLayout.Of(replyType));
        _completeType = _layout.OmitsValues ? OmittedValues.Include(stateType) : null;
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

    /// <summary>Why a checksum has lacked the values that the JSON omits; <c>null</c> if none has.</summary>
    public Exception? OmittedValueError { get; private set; }

    /// <summary>Thread-safe.</summary>
    public StateChecksum Compute(object state, ulong format, CancellationToken cancellationToken)
    {
        (MemberHasher? complete, long completeSize) = TryHashOmittedValues(state, cancellationToken);
        MemberHasher members = complete ?? new MemberHasher(_layout);
        (ulong value, long size) = Hash(state, _stateType, complete is null ? members : null, cancellationToken);
        members.Root.Discount(_initial);
        return new StateChecksum(format, value, members.Root)
        {
            HasNoNewMembers = members is { HasUnlistedMembers: false, Root.IsFullyUsed: true },
            Size = size + completeSize,
            Enums = Enums,
        };
    }

    /// <inheritdoc cref="StateSummary"/>
    public IEnumerable<string> Summarize() => StateSummary.Of(State, _stateType);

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

    private static (ulong Value, long Size) Hash(object state, JsonTypeInfo type, MemberHasher? members, CancellationToken stop)
    {
        var checksum = new JsonChecksum(stop) { Members = members };
        using var writer = new Utf8JsonWriter(checksum);
        JsonSerializer.Serialize(writer, state, type);
        writer.Flush();
        members?.Append([], isLast: true);
        return (checksum.Value, writer.BytesCommitted);
    }

    /// <summary>This takes a second pass, because older versions of the library compare the checksum of the application's JSON.</summary>
    private (MemberHasher? Members, long Size) TryHashOmittedValues(object state, CancellationToken stop)
    {
        if (_completeType is null)
        {
            return default;
        }

        try
        {
            var members = new MemberHasher(JsonLayout.Of(_completeType));
            return (members, Hash(state, _completeType, members, stop).Size);
        }
        catch (Exception error) when (!ProcessErrors.Contains(error))
        {
            // A converter cannot write its type's default value. Any other error recurs in the caller's pass.
            OmittedValueError = error;
            return default;
        }
    }
}
