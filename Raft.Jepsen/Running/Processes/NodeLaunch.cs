namespace Raft.Jepsen.Running.Processes;

/// <summary>How to start one node.</summary>
/// <param name="Id">The node.</param>
/// <param name="Data">Its data directory, as the node sees it.</param>
/// <param name="Command">The program and its arguments.</param>
internal sealed record NodeLaunch(ulong Id, string Data, IReadOnlyList<string> Command)
{
    /// <summary>Variables in addition to those of this process.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>The program is a user's, so the harness does not know what it prints.</summary>
    public bool IsUserProgram { get; init; }
}
