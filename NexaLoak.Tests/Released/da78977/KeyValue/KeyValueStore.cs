using System.Text.Json;
using Raft.Core.StateMachine;
using Values = System.Collections.Immutable.ImmutableDictionary<string, string>;

namespace KeyValue;

internal sealed record Pair(string Key, string Value);

internal sealed class KeyValueStore() : JsonStateMachine<Values, Pair, bool>(Values.Empty)
{
    public static byte[] Put(string key, string value) => JsonSerializer.SerializeToUtf8Bytes(new Pair(key, value));

    public string? Get(string key) => State.GetValueOrDefault(key);

    protected override (Values, bool) Apply(Values state, Pair command) => (state.SetItem(command.Key, command.Value), true);
}
