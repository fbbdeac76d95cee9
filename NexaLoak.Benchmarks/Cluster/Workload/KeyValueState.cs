using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>The state machine of every library: a hash map. A command is the new value, and its first two bytes are the key.</summary>
internal sealed class KeyValueState
{
    private const int Keys = 10_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<int, byte[]> _values = [];
    private long _applied;

    public long Applied => Volatile.Read(ref _applied);

    public int Snapshots { get; private set; }

    /// <summary>Commands that have no room for both a key and a value all go to key 0.</summary>
    public static int KeysFor(int commandBytes) => commandBytes > sizeof(ushort) ? Keys : 1;

    /// <summary>The key, then as many of the number's bytes as fit, then the rest of the filler.</summary>
    public static byte[] CreateCommand(Write write, byte[] filler)
    {
        byte[] command = [.. filler];
        Span<byte> value = command;
        if (KeysFor(command.Length) > 1)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(command, (ushort)write.Key);
            value = value[sizeof(ushort)..];
        }

        Span<byte> number = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(number, write.Number);
        number[..Math.Min(number.Length, value.Length)].CopyTo(value);
        return command;
    }

    public void Apply(ReadOnlySpan<byte> command)
    {
        lock (_lock)
        {
            int key = KeysFor(command.Length) > 1 ? BinaryPrimitives.ReadUInt16LittleEndian(command) : 0;
            ref byte[]? value = ref CollectionsMarshal.GetValueRefOrAddDefault(_values, key, out _);
            if (value?.Length != command.Length)
            {
                value = new byte[command.Length];
            }

            command.CopyTo(value);
            _applied++;
        }
    }

    public bool Contains(int key)
    {
        lock (_lock)
        {
            return _values.ContainsKey(key);
        }
    }

    public byte[]? Find(int key)
    {
        lock (_lock)
        {
            return _values.TryGetValue(key, out byte[]? value) ? [.. value] : null;
        }
    }

    public byte[] Serialize()
    {
        lock (_lock)
        {
            byte[] image = new byte[sizeof(long) + sizeof(int) + _values.Values.Sum(static value => sizeof(int) + value.Length)];
            using var writer = new BinaryWriter(new MemoryStream(image));
            writer.Write(_applied);
            writer.Write(_values.Count);
            foreach (byte[] value in _values.Values)
            {
                writer.Write(value.Length);
                writer.Write(value);
            }

            Snapshots++;
            return image;
        }
    }

    public void Restore(Stream image)
    {
        lock (_lock)
        {
            var reader = new BinaryReader(image);
            long applied = reader.ReadInt64();
            _values.Clear();
            for (int count = reader.ReadInt32(); count > 0; count--)
            {
                Apply(reader.ReadBytes(reader.ReadInt32()));
            }

            _applied = applied;
        }
    }
}
