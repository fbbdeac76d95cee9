using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace NexaLoak.Benchmarks.Growth;

/// <summary>An in-memory state that keeps each command as a document. The first four bytes are its key.</summary>
internal sealed class Documents : ISnapshotStateMachine
{
    private readonly Dictionary<int, byte[]> _byKey = [];
    private long _bytes;

    /// <summary>The size of all documents. Any thread may read it.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        Put(entry.Payload.ToArray());
        return default;
    }

    public IStateMachineSnapshot Capture()
    {
        byte[][] documents = [.. _byKey.Values];
        return StateMachineSnapshot.WrittenBy(content =>
        {
            var writer = new BinaryWriter(content);
            writer.Write(documents.Length);
            foreach (byte[] document in documents)
            {
                writer.Write(document.Length);
                writer.Write(document);
            }
        });
    }

    public void Restore(Stream content)
    {
        var reader = new BinaryReader(content);
        _byKey.Clear();
        _bytes = 0;
        for (int left = reader.ReadInt32(); left > 0; left--)
        {
            Put(reader.ReadBytes(reader.ReadInt32()));
        }
    }

    private void Put(byte[] document)
    {
        int key = BitConverter.ToInt32(document);
        _bytes += document.Length - (_byKey.GetValueOrDefault(key)?.Length ?? 0);
        _byKey[key] = document;
    }
}
