using System.Collections.Immutable;
using Raft.Core.StateMachine;
using Raft.Core.StateMachine.Members;

namespace Raft.Core.Node.Checksums;

/// <summary>The checksum of a state, or of a series of replies.</summary>
/// <param name="Format">The checksum's version minus 1, and <see cref="JsonChecksum.Format"/> for a typed state machine.</param>
/// <param name="Value">Depends on the format.</param>
/// <param name="Members">Is valid across versions. Only a typed state machine has it, and older versions of the library send none.</param>
internal sealed record StateChecksum(ulong Format, ulong Value, MemberChecksum? Members = null)
{
    private const int MaxNamed = 5;

    /// <summary>A typed state with no member that might be new, so an earlier version must have the same <see cref="Value"/>.</summary>
    public bool HasNoNewMembers { get; init; }

    /// <summary>The bytes of JSON that were hashed for a typed state.</summary>
    public long Size { get; init; }

    /// <summary>The <see cref="ProgramIdentity"/> of what computed it.</summary>
    public ulong Program { get; init; }

    /// <summary>The paths of the <see cref="UnorderedMembers"/>, which adds those that it finds later.</summary>
    public ImmutableHashSet<string> Unordered { get; set; } = [];

    public EnumNumbering Enums { get; init; } = EnumNumbering.None;

    public static bool IsTyped(ulong format) => (format & JsonChecksum.Format) != 0;

    public static StateChecksum? Read(BinaryReader reader) =>
        reader.ReadBoolean()
            ? new(reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadBoolean() ? MemberChecksum.Read(reader) : null)
            {
                Program = reader.ReadUInt64(),
                Enums = EnumNumbering.Read(reader),
                Unordered = [.. ReadPaths(reader)],
            }
            : null;

    public static void Write(BinaryWriter writer, StateChecksum? checksum)
    {
        writer.Write(checksum is not null);
        if (checksum is not null)
        {
            writer.Write(checksum.Format);
            writer.Write(checksum.Value);
            writer.Write(checksum.Members is not null);
            checksum.Members?.Write(writer);
            writer.Write(checksum.Program);
            checksum.Enums.Write(writer);
            if (!checksum.Unordered.IsEmpty)
            {
                checksum.Unordered.Order(StringComparer.Ordinal).ToList().ForEach(writer.Write);
            }

            writer.Write("");
        }
    }

    /// <summary>Whether two states are equal; <c>null</c> if the checksums cannot tell.</summary>
    public bool? Matches(StateChecksum? other) =>
        other is null ? null
        : Members is not null && other.Members is not null ? !FindDifferences(other).Any()
        : Value == other.Value ? true
        : Format == other.Format || (HasNoNewMembers && IsTyped(other.Format) && Format > other.Format) ? false
        : null;

    /// <summary>Whether two typed states differ at most in the order of lists.</summary>
    public bool HasValuesOf(StateChecksum other) => Members is not null && other.Members is not null && !FindOtherValues(other).Any();

    public string DescribeDifference(StateChecksum expected) =>
        Members is not null && expected.Members is not null
            ? string.Join("; ", FindDifferences(expected).Take(MaxNamed))
            : $"its checksum is {Value:x16} instead of {expected.Value:x16}";

    private static IEnumerable<string> ReadPaths(BinaryReader reader)
    {
        while (reader.ReadString() is [_, ..] path)
        {
            yield return path;
        }
    }

    private IEnumerable<string> FindOtherValues(StateChecksum expected) =>
        Enums.FindDifferences(expected.Enums).Concat(Members!.FindDifferences(expected.Members!));

    private IEnumerable<string> FindDifferences(StateChecksum expected)
    {
        IEnumerable<string> reordered = Members!.FindReordered(expected.Members!).Except(Unordered).Except(expected.Unordered);
        return FindOtherValues(expected).Concat(reordered.Select(static path => $"{path} has another order"));
    }
}
