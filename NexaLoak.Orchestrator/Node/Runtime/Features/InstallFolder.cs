namespace NexaLoak.Orchestrator.Features;

/// <summary>The node's side of the protocol with <c>Packaging/install-upgrade</c>, whose header describes the files.</summary>
internal sealed class InstallFolder(IInstallFiles files)
{
    private const string Failed = "failed ";
    private const string Passed = "passed";
    private const string Final = "final";

    /// <summary>Hash of the package that was installed this way last; empty for none.</summary>
    public string Installed => files.Read("installed");

    /// <summary>The same, but empty until the package has passed its trial on this server.</summary>
    public string Confirmed => Installed is var hash && (!IsAsked(hash) || Verdict is Passed or Final) ? hash : "";

    /// <summary>The ID of the rollout whose package is installed and can still be rolled back; <c>null</c> for none.</summary>
    public string? OnTrial => IsAsked(Installed) && Verdict != Final ? Asked : null;

    /// <summary>Whether the package on trial has passed so far.</summary>
    public bool HasPassed => Verdict == Passed;

    /// <summary>Whether the package on trial has to be rolled back.</summary>
    public bool HasFailed => Verdict.StartsWith(Failed, StringComparison.Ordinal);

    /// <summary>Whether the last package was refused or rolled back.</summary>
    public bool HasRolledBack => FailureOf(Asked) is not null;

    /// <summary>Whether the system is at work, or has not begun yet.</summary>
    public bool IsBusy => files.Read("request").Length > 0;

    private string Asked => files.Read("asked");

    // It names its rollout, because an earlier version asks for a package without removing the last verdict.
    private string Verdict
    {
        get => After($"{Asked} ", files.Read("verdict")) ?? "";
        set => files.Write("verdict", $"{Asked} {value}");
    }

    /// <summary>Why a rollout's package was refused or rolled back; <c>null</c> if it was not.</summary>
    public string? FailureOf(string rollout) => Asked == rollout ? After(Failed, files.Read("outcome")) : null;

    /// <summary>Whether a rollout's request is pending or answered. One that a crash cut short is neither, and must be repeated.</summary>
    public bool HasAsked(string rollout) => Asked == rollout && (IsBusy || files.Read("outcome").Length > 0);

    /// <summary>Asks the system to install a package.</summary>
    public void Ask(string package, string hash, string rollout)
    {
        files.Copy(package, "next.deb");
        files.Delete("outcome");
        files.Write("asked", rollout);
        files.Write("request", hash);
    }

    /// <summary>Lets the installer keep the package. The trial can still fail later.</summary>
    public void Pass() => Verdict = Passed;

    /// <summary>Keeps the package for good.</summary>
    public void EndTrial() => Verdict = Final;

    /// <summary>Rejects the package. An installer that waits for the verdict rolls back.</summary>
    public void Fail(string cause) => Verdict = Failed + cause;

    /// <summary>Starts the installer for the rollback of a rejected package, unless it runs or has tried that.</summary>
    public void RequestRollback()
    {
        if (!IsBusy && !HasRolledBack)
        {
            files.Write("request", "roll-back");
        }
    }

    private static string? After(string prefix, string text) =>
        text.StartsWith(prefix, StringComparison.Ordinal) ? text[prefix.Length..] : null;

    private bool IsAsked(string hash) => hash.Length > 0 && Asked.StartsWith($"{hash} ", StringComparison.Ordinal);
}
