using System.Text.Json;
using Raft.Core.StateMachine;
using Values = Raft.Core.StateMachine.Table<string, string>;

namespace KeyValue;

internal sealed record Pair(string Key, string Value);

internal sealed class KeyValueStore() : JsonStateMachine<Values, Pair, ulong>(Values.Empty)
{
    public static byte[] Put(string key, string value) => JsonSerializer.SerializeToUtf8Bytes(new Pair(key, value));

    public string? Get(string key) => State.GetValueOrDefault(key);

    protected override (Values, ulong) Apply(Values state, Pair command) => (state.SetItem(command.Key, command.Value), LogIndex);
}
