using System.Text;

namespace Raft.Core.Membership;

/// <summary>
/// The binary format of a configuration in <see cref="Log.EntryType.Configuration"/> entries, snapshots and messages: a version byte (1);
/// the voters, outgoing voters, learners, next learners and witnesses, each as a count and IDs; then a count, and the ID, length and UTF-8
/// text of each address. Numbers are LEB128. Equal configurations have equal bytes. Once a state machine version above 1 is active, the
/// first byte is 2, and that version follows it.
/// </summary>
public static class ConfigurationCodec
{
    private const byte Version = 1;
    private const byte WithStateVersion = 2;

    /// <summary>Encodes a configuration.</summary>
    public static byte[] Encode(ClusterConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        var bytes = new List<byte> { Version };
        if (configuration.StateVersion > 1)
        {
            bytes[0] = WithStateVersion;
            Write(bytes, (ulong)configuration.StateVersion);
        }

        foreach (IReadOnlyList<NodeId> group in GroupsOf(configuration))
        {
            Write(bytes, (ulong)group.Count);
            foreach (NodeId id in group)
            {
                Write(bytes, id.Value);
            }
        }

        Write(bytes, (ulong)configuration.Addresses.Count);
        foreach ((NodeId id, string address) in configuration.Addresses)
        {
            Write(bytes, id.Value);
            byte[] text = Encoding.UTF8.GetBytes(address);
            Write(bytes, (ulong)text.Length);
            bytes.AddRange(text);
        }

        return [.. bytes];
    }

    /// <summary>Decodes what <see cref="Encode"/> wrote.</summary>
    /// <exception cref="FormatException">The bytes are not a valid configuration, or a newer version wrote them.</exception>
    public static ClusterConfiguration Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty || bytes[0] is not (Version or WithStateVersion))
        {
            throw new FormatException(
                bytes.IsEmpty ? "The configuration data is empty." : $"Configurations of version {bytes[0]} are not known.");
        }

        int stateVersion = ReadStateVersion(ref bytes);
        NodeId[] voters = ReadIds(ref bytes);
        NodeId[] outgoing = ReadIds(ref bytes);
        NodeId[] learners = ReadIds(ref bytes);
        NodeId[] learnersNext = ReadIds(ref bytes);
        NodeId[] witnesses = ReadIds(ref bytes);
        Dictionary<NodeId, string> addresses = ReadAddresses(ref bytes);
        if (!bytes.IsEmpty)
        {
            throw new FormatException("Unexpected bytes follow the configuration.");
        }

        if (voters.Length + outgoing.Length + learners.Length + learnersNext.Length + witnesses.Length + addresses.Count == 0)
        {
            return ClusterConfiguration.Empty;
        }

        try
        {
            return new ClusterConfiguration(voters, outgoing, learners, learnersNext, witnesses, addresses).WithStateVersion(stateVersion);
        }
        catch (ArgumentException error)
        {
            throw new FormatException($"A configuration contradicts itself: {error.Message}", error);
        }
    }

    /// <summary>True when the bytes are a configuration with members.</summary>
    internal static bool IsValid(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return !Decode(bytes).IsEmpty;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    private static IEnumerable<IReadOnlyList<NodeId>> GroupsOf(ClusterConfiguration configuration)
        => [configuration.Voters, configuration.VotersOutgoing, configuration.Learners, configuration.LearnersNext, configuration.Witnesses];

    private static int ReadStateVersion(ref ReadOnlySpan<byte> bytes)
    {
        bool isPresent = bytes[0] == WithStateVersion;
        bytes = bytes[1..];
        return !isPresent ? 1
            : Read(ref bytes) is > 1 and <= ClusterConfiguration.MaxStateVersion and var version ? (int)version
            : throw new FormatException("A configuration's state machine version is out of range.");
    }

    private static NodeId[] ReadIds(ref ReadOnlySpan<byte> bytes)
    {
        var ids = new NodeId[ReadCount(ref bytes)];
        for (int i = 0; i < ids.Length; i++)
        {
            ids[i] = new NodeId(Read(ref bytes));
        }

        return ids;
    }

    private static Dictionary<NodeId, string> ReadAddresses(ref ReadOnlySpan<byte> bytes)
    {
        var addresses = new Dictionary<NodeId, string>();
        for (int left = ReadCount(ref bytes); left > 0; left--)
        {
            var id = new NodeId(Read(ref bytes));
            int length = ReadCount(ref bytes);
            addresses[id] = Encoding.UTF8.GetString(bytes[..length]);
            bytes = bytes[length..];
        }

        return addresses;
    }

    /// <summary>Reads a count of items of at least one byte each, so corrupt input cannot claim more items than it has bytes.</summary>
    private static int ReadCount(ref ReadOnlySpan<byte> bytes)
    {
        ulong count = Read(ref bytes);
        return count <= (ulong)bytes.Length ? (int)count : throw new FormatException("A configuration is cut off.");
    }

    private static void Write(List<byte> bytes, ulong value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            bytes.Add((byte)(value | 0x80));
        }

        bytes.Add((byte)value);
    }

    private static ulong Read(ref ReadOnlySpan<byte> bytes)
        => Leb128.TryRead(ref bytes, out ulong value) ? value : throw new FormatException("A configuration is cut off.");
}
