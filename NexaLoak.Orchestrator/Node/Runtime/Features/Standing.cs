using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Features;

/// <summary>
/// Whether this server votes, as its data folder remembers it from one start to the next. A server that the fleet was founded with votes unless it was told otherwise;
/// one that joined does not.
/// </summary>
/// <param name="dataDirectory">The data folder.</param>
/// <param name="isFounder">Whether the fleet was founded with the server.</param>
/// <param name="certificateFile">Where the certificate lies that a voter needs.</param>
internal sealed class Standing(string dataDirectory, bool isFounder, string certificateFile)
{
    /// <summary>The directory of the Raft log, in the data directory.</summary>
    public const string LogDirectory = "raft";

    private const string Voter = "voter";
    private const string Exit = "exit";
    private const string Entry = "entry";

    private readonly string _file = Path.Combine(dataDirectory, "standing");

    /// <summary>The role that it is to have. A node that stops with another one than it started with starts again.</summary>
    public string Role => File.Exists(_file) ? File.ReadAllText(_file).Trim() : isFounder ? Voter : Exit;

    /// <summary>Whether it is to vote.</summary>
    public bool Votes => Role == Voter;

    /// <summary>Whether it is to run as an entry server.</summary>
    public bool IsEntry => Role == Entry;

    /// <summary>Whether the fleet has ever promoted or demoted it. It has then run before, even if its log is empty.</summary>
    public bool HasChanged => File.Exists(_file);

    /// <summary>Whether the node starts again after it has stopped, even in the same role. It is not saved.</summary>
    public bool WantsRestart { get; set; }

    /// <summary>If not 0, the node starts again as the only voter of this epoch. It is not saved, so a crash cancels it.</summary>
    public ulong TakeoverEpoch { get; set; }

    /// <summary>Who asked for a takeover that the audit log does not have yet; <c>null</c> for none. It is not saved.</summary>
    public string? TakeoverAuthor { get; set; }

    /// <summary>From its next start it votes.</summary>
    /// <param name="certificate">The certificate for that, in PEM.</param>
    public void Rise(string certificate)
    {
        // A log from an earlier time as a voter may belong to a history that a takeover has ended. The leader would refuse it.
        string log = Path.Combine(dataDirectory, LogDirectory);
        if (Directory.Exists(log))
        {
            Directory.Delete(log, recursive: true);
        }

        PrivateFile.Replace(certificateFile, certificate);
        PrivateFile.Replace(_file, Voter + "\n");
    }

    /// <summary>From its next start it does not vote.</summary>
    public void StepBack() => PrivateFile.Replace(_file, Exit + "\n");

    /// <summary>From its next start it runs as an entry server, or as an exit node again.</summary>
    public void SetEntry(bool isEntry) => PrivateFile.Replace(_file, (isEntry ? Entry : Exit) + "\n");
}
