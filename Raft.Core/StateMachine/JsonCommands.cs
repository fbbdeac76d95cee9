using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Core.Sessions;

namespace Raft.Core.StateMachine;

/// <summary>
/// Encodes the commands and decodes the replies of a <see cref="JsonStateMachine{TState, TCommand, TReply}"/>, also in a process without
/// one. Both are plain JSON. The reply to a failed command is a zero byte and a message in UTF-8. Thread-safe.
/// </summary>
/// <typeparam name="TCommand">The command, or the base type of all commands.</typeparam>
/// <typeparam name="TReply">The reply.</typeparam>
public sealed class JsonCommands<TCommand, TReply>
{
    internal const string UsesReflection = "Serializes by reflection. Pass the Options of a JsonSerializerContext instead.";

    private readonly JsonTypeInfo<TCommand> _command;
    private readonly JsonTypeInfo<TReply> _reply;

    /// <summary>Serializes by reflection, with the default options.</summary>
    [RequiresUnreferencedCode(UsesReflection)]
    [RequiresDynamicCode(UsesReflection)]
    public JsonCommands()
        : this(JsonSerializerOptions.Default) { }

    /// <summary>Serializes with the same options as the state machine.</summary>
    /// <exception cref="NotSupportedException">The options have no metadata for a type, or JSON would lose a part of it.</exception>
    public JsonCommands(JsonSerializerOptions json)
    {
        ArgumentNullException.ThrowIfNull(json);
        JsonSerializerOptions hardened = JsonContract.Harden(json);
        _command = (JsonTypeInfo<TCommand>)hardened.GetTypeInfo(typeof(TCommand));
        _reply = (JsonTypeInfo<TReply>)hardened.GetTypeInfo(typeof(TReply));
    }

    /// <summary>The bytes to propose.</summary>
    public byte[] Encode(TCommand command) => JsonSerializer.SerializeToUtf8Bytes(command, _command);

    /// <summary>Reads the reply to a proposal.</summary>
    /// <exception cref="CommandFailedException">The state machine threw.</exception>
    public TReply Decode(ReadOnlyMemory<byte> reply) =>
        reply.Span is [0, .. var message]
            ? throw new CommandFailedException(Encoding.UTF8.GetString(message))
            : JsonSerializer.Deserialize(reply.Span, _reply)!;

    /// <summary>Proposes a command through a session, and returns its reply. See <see cref="RaftClient.ProposeAsync"/>.</summary>
    /// <exception cref="CommandFailedException">The state machine threw.</exception>
    public async Task<TReply> ProposeAsync(RaftClient client, TCommand command, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return Decode(await client.ProposeAsync(Encode(command), cancellationToken).ConfigureAwait(false));
    }

    internal static byte[] EncodeFailure(Exception error) => Encoding.UTF8.GetBytes($"\0{error.GetType().Name}: {error.Message}");

    internal TCommand DecodeCommand(ReadOnlySpan<byte> command) =>
        JsonSerializer.Deserialize(command, _command) ?? throw new JsonException("The command is null.");

    internal byte[] EncodeReply(TReply reply) => JsonSerializer.SerializeToUtf8Bytes(reply, _reply);
}
