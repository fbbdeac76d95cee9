using System.Text.Json.Serialization;
using NexaLoak.Benchmarks.Cluster.Workload;
using Raft.Core.StateMachine;
using Values = System.Collections.Immutable.ImmutableDictionary<string, string>;

namespace NexaLoak.Benchmarks.Cluster.Own.Node;

/// <summary>The state machine of the quick start. It replies with the log index, and can create all keys with one command.</summary>
internal sealed partial class TypedStore() : JsonStateMachine<Values, TypedStore.Put, ulong>(Values.Empty, Json.Default.Options)
{
    public ulong LastIndex => LogIndex;

    protected override (Values, ulong) Apply(Values state, Put command) =>
        (command.Fill == 0 ? state.SetItem(command.Key, command.Value) : Fill(command.Fill, command.Value), LogIndex);

    /// <summary>Each key gets its own copy of the value, as it would from a write.</summary>
    private static Values Fill(int keys, string value) =>
        Values.Empty.AddRange(new KeySequence(keys).All.Select(key => KeyValuePair.Create(key, new string(value))));

    internal sealed record Put(
        string Key,
        string Value,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int Fill = 0
    );

    [JsonSerializable(typeof(Values))]
    [JsonSerializable(typeof(Put))]
    [JsonSerializable(typeof(ulong))]
    private sealed partial class Json : JsonSerializerContext;
}
