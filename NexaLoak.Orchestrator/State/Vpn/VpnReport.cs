namespace NexaLoak.Orchestrator.Fleet.Vpn;

/// <summary>What there is to say of this server's VPN service.</summary>
/// <param name="State">How it fares.</param>
/// <param name="Engine">What serves, such as "V2Ray 4.34.0"; empty while that is not known.</param>
/// <param name="DocumentVersion">Version of the fleet's document that it serves by; 0 while it serves by none, or by one from before this start of the node.</param>
/// <param name="ProcessError">Why it does not run; empty while it does.</param>
/// <param name="DocumentError">Why it does not run by the newest document; empty when it does.</param>
internal sealed record VpnReport(VpnServiceState State, string Engine, ulong DocumentVersion, string ProcessError, string DocumentError)
{
    /// <summary>Of a service that the node does not run.</summary>
    public static VpnReport Elsewhere { get; } = new(VpnServiceState.Elsewhere, "", 0, "", "");

    /// <summary>Whether an inbound accepts any active user; <c>null</c> if there is none, or before a config is applied.</summary>
    public bool? AcceptsUsers { get; init; }

    /// <summary>The last exit of a running engine that the node did not ask for; <c>null</c> for none.</summary>
    public (long UnixMs, string Reason)? LastCrash { get; init; }

    /// <summary>The reason of its last exit, until it runs steadily. An engine that cannot start also runs for a moment.</summary>
    public string RecentExit { get; init; } = "";

    /// <summary>Why the running engine would not start again; empty if it would.</summary>
    public string RestartError { get; init; } = "";

    /// <summary>Why a setting of the engine is ignored; empty for none.</summary>
    public string IgnoredSetting { get; init; } = "";

    /// <summary>A fault around the engine that restarting it would not fix; empty for none.</summary>
    public string HostError { get; init; } = "";

    /// <summary>The errors, without repeating a shared cause; empty when all is well.</summary>
    public string Error =>
        HostError.Length > 0 ? HostError
        : DocumentError.Contains(ProcessError.TrimEnd('.'), StringComparison.Ordinal) ? DocumentError
        : $"{DocumentError} {ProcessError}".Trim();
}
