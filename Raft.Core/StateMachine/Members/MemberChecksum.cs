namespace Raft.Core.StateMachine.Members;

/// <summary>
/// The checksum of all values of one member, such as the balances of all accounts, with those of its own members. Two versions of a state
/// are equal if their common members are equal and the others hold no data.
/// </summary>
internal sealed class MemberChecksum
{
    private const int MaxDepth = 256;

    private ulong? _firstValue;
    private bool _varies;

    public Dictionary<string, MemberChecksum> Members { get; } = [];

    /// <summary>Covers the values and their dictionary keys, but not the values of <see cref="Members"/>.</summary>
    public ulong Values { get; set; }

    /// <summary>Like <see cref="Values"/>, but also covers the positions in lists.</summary>
    public ulong Order { get; set; }

    /// <summary>How many positions <see cref="Order"/> covers. It differs between versions that use different collections.</summary>
    public ulong Positions { get; set; }

    /// <summary>Covers the values with all their members, so it also shows which members belong to the same item of a set.</summary>
    public ulong Whole { get; set; }

    public MemberContent Content { get; private set; }

    /// <summary>The JSON has this member, but the type does not. Such a member is neither stored nor compared.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>The type has a member that the JSON lacks.</summary>
    public bool LacksMember { get; set; }

    /// <summary>No member can be a new one that still has its default.</summary>
    public bool IsFullyUsed => Members.Values.All(static member => member is { Content: MemberContent.Data, IsFullyUsed: true });

    /// <exception cref="IOException">The bytes are malformed.</exception>
    public static MemberChecksum Read(BinaryReader reader, int depth = 0)
    {
        var read = new MemberChecksum
        {
            Values = reader.ReadUInt64(),
            Order = reader.ReadUInt64(),
            Positions = reader.ReadUInt64(),
            Whole = reader.ReadUInt64(),
            Content = (MemberContent)reader.ReadByte(),
        };
        while (reader.ReadBoolean())
        {
            read.Members[reader.ReadString()] = depth < MaxDepth ? Read(reader, depth + 1) : throw new IOException("Too many levels.");
        }

        return read;
    }

    public void Write(BinaryWriter writer)
    {
        writer.Write(Values);
        writer.Write(Order);
        writer.Write(Positions);
        writer.Write(Whole);
        writer.Write((byte)Content);
        foreach ((string name, MemberChecksum member) in Members)
        {
            if (!member.IsUnknown)
            {
                writer.Write(true);
                writer.Write(name);
                member.Write(writer);
            }
        }

        writer.Write(false);
    }

    /// <summary>Adds one complete value.</summary>
    /// <param name="value">Its hash.</param>
    /// <param name="content">What it holds, judged by itself.</param>
    public void Add(ulong value, MemberContent content)
    {
        Whole += value;
        _varies |= value != (_firstValue ??= value);
        Content = content > Content ? content : Content;
        Content = Content == MemberContent.Constant && _varies ? MemberContent.Data : Content;
    }

    /// <summary>A member that is unchanged since the initial state holds no data.</summary>
    public void Discount(MemberChecksum initial)
    {
        Content = (Values, Whole) == (initial.Values, initial.Whole) ? MemberContent.Default : Content;
        foreach ((string name, MemberChecksum member) in initial.Members)
        {
            Members.GetValueOrDefault(name)?.Discount(member);
        }
    }

    /// <summary>How this state differs from the expected one, apart from the order of lists.</summary>
    public IEnumerable<string> FindDifferences(MemberChecksum expected)
    {
        IEnumerable<string> found = FindDifferences(expected, "State");
        return Whole != expected.Whole && HasMembersOf(expected) ? found.DefaultIfEmpty("State has other items") : found;
    }

    /// <summary>The common members that have the same values in another order.</summary>
    public IEnumerable<string> FindReordered(MemberChecksum expected) =>
        FindCommon(expected, "State", static (a, b) => a.Order != b.Order && (a.Values, a.Positions) == (b.Values, b.Positions));

    /// <summary>Compares the common members in any order. That suits replies, which may gain members or list a dictionary.</summary>
    public IEnumerable<string> FindOtherReplies(MemberChecksum expected) =>
        FindCommon(expected, "Reply", static (a, b) => a.Values != b.Values);

    /// <summary>The unknown members that hold data, or that seem to have been renamed.</summary>
    /// <param name="earlier">An earlier checksum by the JSON's writer, which shows what it computed or only initialized.</param>
    /// <param name="path">The name of this member.</param>
    public IEnumerable<string> FindLostMembers(MemberChecksum? earlier, string path = "State") =>
        Members.SelectMany(pair =>
        {
            (MemberChecksum member, MemberChecksum? before) = (pair.Value, earlier?.Members.GetValueOrDefault(pair.Key));
            bool isHarmless =
                !LacksMember && (before is null ? earlier?.Members.Count > 0 : before.Content == MemberContent.Default && !member._varies);
            return member.IsUnknown && !isHarmless && member.HoldsData(LacksMember || before?.Content == MemberContent.Data)
                ? [$"{path}.{pair.Key}"]
                : member.FindLostMembers(before, $"{path}.{pair.Key}");
        });

    private bool HoldsData(bool mayBeRenamed) => Content == MemberContent.Data || (Content == MemberContent.Constant && mayBeRenamed);

    private IEnumerable<string> FindCommon(MemberChecksum expected, string path, Func<MemberChecksum, MemberChecksum, bool> differs)
    {
        IEnumerable<string> inner = Members
            .Where(pair => !pair.Value.IsUnknown && expected.Members.ContainsKey(pair.Key))
            .SelectMany(pair => pair.Value.FindCommon(expected.Members[pair.Key], $"{path}.{pair.Key}", differs));
        return differs(this, expected) ? inner.Prepend(path) : inner;
    }

    private bool HasMembersOf(MemberChecksum other) =>
        Members.Count == other.Members.Count
        && Members.All(pair => other.Members.GetValueOrDefault(pair.Key)?.HasMembersOf(pair.Value) == true);

    private IEnumerable<string> FindDifferences(MemberChecksum expected, string path)
    {
        string[] missing = [.. expected.Members.Keys.Except(Members.Keys)];
        string[] added = [.. Members.Keys.Except(expected.Members.Keys)];
        if (Values != expected.Values)
        {
            yield return $"{path} has other values";
        }

        foreach (string name in missing.Where(name => expected.Members[name].HoldsData(added.Length > 0)))
        {
            yield return $"{path}.{name} is missing";
        }

        foreach (string name in added.Where(name => !Members[name].IsUnknown && Members[name].HoldsData(missing.Length > 0)))
        {
            yield return $"{path}.{name} is new, but does not have its default value";
        }

        foreach (string name in Members.Keys.Except(added))
        {
            foreach (string difference in Members[name].FindDifferences(expected.Members[name], $"{path}.{name}"))
            {
                yield return difference;
            }
        }
    }
}
