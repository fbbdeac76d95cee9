using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace KeyValue;

internal sealed class KeyValueStore : ISnapshotStateMachine, IStateChecksum
{
    // Immutable: readers need no lock, and a snapshot is a reference to it.
    private volatile ImmutableDictionary<string, string> _values = ImmutableDictionary<string, string>.Empty;
    private ulong _checksum;

    public static byte[] Put(string key, string value) => JsonSerializer.SerializeToUtf8Bytes(new KeyValuePair<string, string>(key, value));

    public string? Get(string key) => _values.GetValueOrDefault(key);

    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        var (key, value) = JsonSerializer.Deserialize<KeyValuePair<string, string>>(entry.Payload.Span);
        _checksum ^= Hash(key, value) ^ (_values.TryGetValue(key, out string? old) ? Hash(key, old) : 0);
        _values = _values.SetItem(key, value);
        return default;
    }

    public IStateMachineSnapshot Capture()
    {
        var values = _values;
        return StateMachineSnapshot.WrittenBy(content => JsonSerializer.Serialize(content, values));
    }

    public void Restore(Stream content)
    {
        _values = JsonSerializer.Deserialize<ImmutableDictionary<string, string>>(content)!;
        _checksum = _values.Aggregate(0UL, (checksum, pair) => checksum ^ Hash(pair.Key, pair.Value));
    }

    public ValueTask<ulong> ComputeChecksumAsync(CancellationToken cancellationToken) => new(_checksum);

    private static ulong Hash(string key, string value) => BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Put(key, value)));
}
