namespace NexaLoak.Orchestrator.Features;

/// <summary>
/// The files by which this server asks its system for another package, which it may not install itself: <c>next.deb</c>, then <c>request</c> with the hash. The system
/// answers in <c>outcome</c>, and keeps in <c>installed</c> the hash of what is installed.
/// </summary>
internal sealed class InstallFolder(string dataDirectory)
{
    private const string Failed = "failed ";

    private readonly RootRequests _requests = new(Path.Combine(dataDirectory, "upgrade"));

    /// <summary>Hash of the package that was installed this way last; empty for none.</summary>
    public string Installed => Read("installed");

    /// <summary>Whether the system is at work, or has not begun yet.</summary>
    public bool IsBusy => _requests.IsPending;

    /// <summary>Why the package that was asked for in a rollout could not be installed; <c>null</c> when it was not asked for, or there is no answer.</summary>
    public string? FailureOf(string rollout) =>
        Read("asked") == rollout && Read("outcome") is var outcome && outcome.StartsWith(Failed, StringComparison.Ordinal) ? outcome[Failed.Length..] : null;

    /// <summary>Whether a rollout's request is pending or answered. One that a crash cut short is neither, and must be repeated.</summary>
    public bool HasAsked(string rollout) => Read("asked") == rollout && (IsBusy || Read("outcome").Length > 0);

    /// <summary>Asks the system to install a package.</summary>
    public void Ask(string package, string hash, string rollout)
    {
        _requests.Copy(package, "next.deb");
        File.Delete(PathOf("outcome"));
        _requests.Write("asked", rollout);
        _requests.Submit(hash);
    }

    private string PathOf(string name) => _requests.PathOf(name);

    private string Read(string name) => File.Exists(PathOf(name)) ? File.ReadAllText(PathOf(name)).Trim() : "";
}
