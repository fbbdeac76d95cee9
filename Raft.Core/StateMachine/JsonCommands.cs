using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Core.Sessions;

namespace Raft.Core.StateMachine;

/// <summary>
/// Encodes the commands and decodes the replies of a <see cref="JsonStateMachine{TState, TCommand, TReply}"/>, also in a process without
/// one. Both are plain JSON. The reply to a failed command is a zero byte and a text in UTF-8: the exception's type, a colon,
/// and its message. An exclamation mark replaces the colon if the state is mutable. Thread-safe.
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
        JsonContract.Require(json, typeof(TCommand), typeof(TReply));
        JsonSerializerOptions hardened = JsonContract.Harden(json);
        _command = hardened.GetTypeInfo<TCommand>();
        _reply = hardened.GetTypeInfo<TReply>();
    }

    /// <summary>The bytes to propose.</summary>
    public byte[] Encode(TCommand command) => JsonSerializer.SerializeToUtf8Bytes(command, _command);

    /// <summary>Reads the reply to a proposal.</summary>
    /// <exception cref="CommandFailedException">The state machine threw.</exception>
    public TReply Decode(ReadOnlyMemory<byte> reply) =>
        reply.Span is [0, .. var message]
            ? throw DecodeFailure(Encoding.UTF8.GetString(message))
            : JsonSerializer.Deserialize(reply.Span, _reply)!;

    /// <summary>Proposes a command through a session, and returns its reply. See <see cref="RaftClient.ProposeAsync"/>.</summary>
    /// <exception cref="CommandFailedException">The state machine threw.</exception>
    public async Task<TReply> ProposeAsync(RaftClient client, TCommand command, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        return Decode(await client.ProposeAsync(Encode(command), cancellationToken).ConfigureAwait(false));
    }

    /// <summary>The length must be the same in all versions of the library, because sessions are evicted by the size of replies.</summary>
    internal static byte[] EncodeFailure(Exception error, bool isStateMutable) =>
        Encoding.UTF8.GetBytes($"\0{error.GetType().Name}{(isStateMutable ? '!' : ':')} {error.Message}");

    internal TCommand DecodeCommand(ReadOnlySpan<byte> command) =>
        JsonSerializer.Deserialize(command, _command) ?? throw new JsonException("The command is null.");

    internal byte[] EncodeReply(TReply reply) => JsonSerializer.SerializeToUtf8Bytes(reply, _reply);

    private static CommandFailedException DecodeFailure(string text) =>
        text.Split(' ', 2) is [[.. var type, '!'], var message]
            ? new($"{type}: {message} The state is mutable, so the command may have changed it before it failed.")
            {
                MayHaveChangedState = true,
            }
            : new(text);
}
