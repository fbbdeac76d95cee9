using System.Collections.Immutable;
using System.Text;
using Raft.Core.Membership;

namespace Raft.Core.Groups.Catalog;

/// <summary>The stored form of the catalog's commands and snapshots. Numbers are little-endian.</summary>
internal static class CatalogCodec
{
    // "GRP1": the format and its version.
    private const uint Magic = 0x31505247;

    public static byte[] Encode(CatalogCommand command)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(Magic);
        writer.Write((byte)command.Kind);
        writer.Write(command.Name);
        writer.Write(command.Id.Value);
        writer.Write(command.Sender.Value);
        writer.Write(command.MaxGroups);
        WriteNodes(writer, command.Voters);
        return bytes.ToArray();
    }

    /// <returns><c>null</c> for bytes that are not a command.</returns>
    public static CatalogCommand? Decode(ReadOnlyMemory<byte> payload)
    {
        using var reader = new BinaryReader(new MemoryStream(payload.ToArray()));
        try
        {
            return reader.ReadUInt32() != Magic
                ? null
                : new CatalogCommand((CatalogCommandKind)reader.ReadByte(), reader.ReadString(), new GroupId(reader.ReadUInt64()))
                {
                    Sender = new NodeId(reader.ReadUInt64()),
                    MaxGroups = reader.ReadInt32(),
                    Voters = ReadNodes(reader),
                };
        }
        catch (Exception error) when (error is IOException or FormatException)
        {
            return null;
        }
    }

    public static void Write(CatalogState state, Stream content)
    {
        using var writer = new BinaryWriter(content, Encoding.UTF8, leaveOpen: true);
        writer.Write(Magic);
        writer.Write(state.Groups.Count);
        foreach (GroupRecord group in state.Groups.Values)
        {
            writer.Write(group.Name);
            writer.Write(group.Id.Value);
            writer.Write((byte)group.Phase);
            WriteNodes(writer, group.Nodes);
        }

        writer.Write(state.Removed.Count);
        state.Removed.ForEach(id => writer.Write(id.Value));
    }

    /// <exception cref="InvalidDataException">The content is not a catalog.</exception>
    public static CatalogState Read(Stream content)
    {
        using var reader = new BinaryReader(content, Encoding.UTF8, leaveOpen: true);
        if (reader.ReadUInt32() != Magic)
        {
            throw new InvalidDataException(
                "The snapshot is not a group catalog. Keep this data directory, and start a node with groups on a new, empty one."
            );
        }

        ImmutableSortedDictionary<string, GroupRecord> groups = CatalogState.Empty.Groups;
        for (int left = reader.ReadInt32(); left > 0; left--)
        {
            string name = reader.ReadString();
            groups = groups.Add(name, new(name, new GroupId(reader.ReadUInt64()), (GroupPhase)reader.ReadByte(), ReadNodes(reader)));
        }

        return new CatalogState(groups, [.. ReadNumbers(reader).Select(static id => new GroupId(id))]);
    }

    private static void WriteNodes(BinaryWriter writer, NodeId[] nodes)
    {
        writer.Write(nodes.Length);
        Array.ForEach(nodes, node => writer.Write(node.Value));
    }

    private static NodeId[] ReadNodes(BinaryReader reader) => [.. ReadNumbers(reader).Select(static id => new NodeId(id))];

    private static IEnumerable<ulong> ReadNumbers(BinaryReader reader)
    {
        for (int left = reader.ReadInt32(); left > 0; left--)
        {
            yield return reader.ReadUInt64();
        }
    }
}
