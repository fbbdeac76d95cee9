namespace Raft.Testing.Replicas;

/// <summary>
/// The reply to a command, and the query's result and the checksum after it. A new or restored instance has no reply, and a state machine
/// need not have a checksum.
/// </summary>
internal sealed record Observation(byte[]? Reply, string State, ulong? Checksum)
{
    private const string OnlyChecksumsDiffer =
        "\n  The queries agree. If the states are equal, fix ComputeChecksumAsync: it would stop a correct replica.";

    /// <summary>The versions and the kind of checksum. Checksums are comparable only if this is the same.</summary>
    public string Versions { get; init; } = "";

    /// <summary>Describes the difference in indented lines; <c>null</c> if there is none.</summary>
    public string? Difference(string name, Observation other, string otherName) =>
        Reply is not null && other.Reply is not null && !Reply.AsSpan().SequenceEqual(other.Reply)
            ? Excerpt.Compare("reply", name, Reply, otherName, other.Reply)
        : State != other.State ? Excerpt.Compare("query", name, State, otherName, other.State)
        : (Checksum, other.Checksum) is ({ } own, { } theirs) && own != theirs && Versions == other.Versions
            ? Excerpt.Compare("checksum", name, $"{own:x16}", otherName, $"{theirs:x16}") + OnlyChecksumsDiffer
        : null;
}
