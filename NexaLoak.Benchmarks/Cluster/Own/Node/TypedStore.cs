using System.Text.Json.Serialization;
using NexaLoak.Benchmarks.Cluster.Workload;
using Raft.Core.StateMachine;
using Values = Raft.Core.StateMachine.Table<string, string>;

namespace NexaLoak.Benchmarks.Cluster.Own.Node;

/// <summary>The state machine of the quick start. It replies with the log index, and can create many keys with one command.</summary>
internal sealed partial class TypedStore() : JsonStateMachine<Values, TypedStore.Put, ulong>(Values.Empty, Json.Default.Options)
{
    public ulong LastIndex => LogIndex;

    protected override (Values, ulong) Apply(Values state, Put command) =>
        (command.Fill is { } keys ? state.SetItems(InitialValues(keys)) : state.SetItem(command.Key, command.Value), LogIndex);

    private static IEnumerable<KeyValuePair<string, string>> InitialValues(KeyRange keys) =>
        Enumerable.Range(keys.First, keys.Count).Select(Write.Initial).Select(static write => KeyValuePair.Create(write.Name, write.Text));

    internal sealed record KeyRange(int First, int Count);

    /// <summary>With <paramref name="Fill"/>, the command creates those keys instead.</summary>
    internal sealed record Put(
        string Key,
        string Value,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] KeyRange? Fill = null
    );

    [JsonSerializable(typeof(Values))]
    [JsonSerializable(typeof(Put))]
    [JsonSerializable(typeof(ulong))]
    private sealed partial class Json : JsonSerializerContext;
}
