namespace NexaLoak.Orchestrator.Compatibility.Panels.Files;

/// <summary>The upload, or a file that was unpacked from it.</summary>
/// <param name="Name">Its path in the archive, for messages only; empty for the upload.</param>
/// <param name="Path">Where it is stored.</param>
/// <param name="Kind">Its kind.</param>
/// <param name="Rank">How likely it is the panel's current database. The lowest rank wins.</param>
/// <param name="Nesting">The number of archives around it.</param>
internal sealed record FoundFile(string Name, string Path, FileKind Kind, int Rank = FoundFile.Chosen, int Nesting = 0)
{
    /// <summary>The rank of the upload, and of the copy that a panel's backup script makes. It must be readable.</summary>
    public const int Chosen = 0;

    /// <summary>The rank of a file at the top of an archive, and of the script's copy in a directory.</summary>
    public const int AtTop = 1;

    /// <summary>The rank of a file in a directory. A backup has the panel's data directory, often with outdated databases.</summary>
    public const int InDirectory = 2;
}
