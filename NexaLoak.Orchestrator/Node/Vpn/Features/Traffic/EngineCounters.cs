using System.Buffers;
using System.Runtime.InteropServices;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>
/// The last values of an engine's counters. The engine has two for each user who has connected since it started, so they are parsed one
/// by one and kept by a digest of their names. Not thread-safe.
/// </summary>
internal sealed class EngineCounters
{
    // Earlier versions resume only from the engine's own response, and never have users for a larger one.
    private const int MaxVerbatimBytes = 3 << 20;

    private readonly Dictionary<ulong, long> _values = [];

    /// <param name="saved">A result of <see cref="Save"/>; empty for a new engine.</param>
    public EngineCounters(ByteString saved)
    {
        Advance(Compare(new ReadOnlySequence<byte>(saved.Memory)));
        SavedCounters compact = SavedCounters.Parser.WithDiscardUnknownFields(true).ParseFrom(saved);
        foreach ((ulong key, long value) in compact.Keys.Zip(compact.Values))
        {
            _values[key] = value;
        }
    }

    /// <summary>How many counters there are.</summary>
    public int Count => _values.Count;

    /// <summary>Finds what has changed in a serialized <see cref="QueryStatsResponse"/>.</summary>
    public Reading Compare(ReadOnlySequence<byte> response)
    {
        ArraySegment<byte> bytes =
            response.IsSingleSegment && MemoryMarshal.TryGetArray(response.First, out ArraySegment<byte> array)
                ? array
                : response.ToArray();
        var reading = new Reading([], [], bytes.Count <= MaxVerbatimBytes ? ByteString.CopyFrom(bytes.AsSpan()) : null);
        using var input = new CodedInputStream(bytes.Array, bytes.Offset, bytes.Count);
        while (input.ReadTag() is not 0 and var tag)
        {
            if (WireFormat.GetTagFieldNumber(tag) != QueryStatsResponse.StatFieldNumber)
            {
                input.SkipLastField();
                continue;
            }

            var count = new EngineCount();
            input.ReadMessage(count);
            ulong key = RowDigest.Of(MemoryMarshal.AsBytes(count.Name.AsSpan()));
            long more = count.Value - _values.GetValueOrDefault(key);
            if (more != 0)
            {
                reading.Changed.Add((key, count.Value));
            }

            // user>>>NAME>>>traffic>>>uplink
            if (more > 0 && count.Name.Split(">>>") is [_, var label, _, var direction])
            {
                ulong user = FleetUsers.NumberIn(label);
                reading.Passed.Add(direction == "uplink" ? (user, (ulong)more, 0) : (user, 0, (ulong)more));
            }
        }

        return reading;
    }

    /// <summary>What another process needs to go on from a reading.</summary>
    public ByteString Save(Reading reading) =>
        reading.Verbatim
        ?? new SavedCounters
        {
            Keys = { _values.Keys, reading.Changed.Select(count => count.Key) },
            Values = { _values.Values, reading.Changed.Select(count => count.Value) },
        }.ToByteString();

    /// <summary>Makes a reading the last one.</summary>
    public void Advance(Reading reading) => reading.Changed.ForEach(count => _values[count.Key] = count.Value);

    /// <summary>The counters that have changed, the traffic that this means, and the response itself unless it is large.</summary>
    internal sealed record Reading(
        List<(ulong Key, long Value)> Changed,
        List<(ulong User, ulong Up, ulong Down)> Passed,
        ByteString? Verbatim
    );
}
