namespace NexaLoak.Orchestrator.Processes;

/// <summary>The systemd unit that runs this machine's node, with the operator's drop-ins, as it was when it was looked up.</summary>
internal sealed class NodeUnit
{
    /// <summary>The unit's name.</summary>
    public const string Name = "nexaloak.service";

    private readonly ChildLauncher _launcher;
    private readonly IReadOnlyList<string> _properties;

    private NodeUnit(ChildLauncher launcher, IReadOnlyList<string> properties) => (_launcher, _properties) = (launcher, properties);

    /// <summary>The user that the node runs as.</summary>
    public string User => Property("User") is { Length: > 0 } user ? user : "root";

    /// <summary>The group that the node runs as.</summary>
    public string Group => Property("Group") is { Length: > 0 } group ? group : User;

    /// <summary>Whether file permissions do not apply to the node. Being root is not enough: the unit drops root's capabilities.</summary>
    public bool OverridesPermissions =>
        User == "root" && Property("CapabilityBoundingSet").Contains("cap_dac_override", StringComparison.Ordinal);

    /// <summary>Whether the node has started.</summary>
    public bool IsActive => Property("ActiveState") == "active";

    /// <summary>Whether the node's last run failed, including while systemd retries.</summary>
    public bool IsFailing => Property("ActiveState") == "failed" || Property("SubState") == "auto-restart"
        || (Property("ActiveState") == "activating" && Property("NRestarts") != "0");

    /// <summary>Looks the unit up; <c>null</c> when systemd does not run or has no such unit.</summary>
    public static async Task<NodeUnit?> FindAsync(ChildLauncher launcher, CancellationToken cancellationToken)
    {
        if (!Directory.Exists("/run/systemd/system"))
        {
            return null;
        }

        const string Wanted = "--property=LoadState,ActiveState,SubState,NRestarts,User,Group,CapabilityBoundingSet";
        ProgramOutcome shown = await ProgramOutcome.OfAsync(launcher, ["systemctl", "show", Wanted, "--", Name], cancellationToken);
        return shown.Lines.Contains("LoadState=loaded") ? new NodeUnit(launcher, shown.Lines) : null;
    }

    /// <summary>Stops the node if it runs.</summary>
    /// <exception cref="OperatorException">systemd refuses.</exception>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        ProgramOutcome stop = await ProgramOutcome.OfAsync(_launcher, ["systemctl", "stop", "--", Name], cancellationToken);
        if (!stop.IsSuccess)
        {
            throw new OperatorException($"systemd can't stop {Name}: {stop.LastLine} Run the command as root.");
        }
    }

    /// <summary>Starts the node, now and after each boot.</summary>
    /// <exception cref="OperatorException">The node does not start.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        ProgramOutcome start = await ProgramOutcome.OfAsync(_launcher, ["systemctl", "enable", "--now", "--", Name], cancellationToken);
        if (!start.IsSuccess)
        {
            throw new OperatorException(
                $"The files are in place, but {Name} does not start: {await ReadLastErrorAsync(cancellationToken) ?? start.LastLine} "
                + "systemd keeps retrying; 'nexaloak doctor' checks the usual causes.");
        }
    }

    /// <summary>The error with which the node last exited; <c>null</c> when the end of its journal has none.</summary>
    public async Task<string?> ReadLastErrorAsync(CancellationToken cancellationToken)
    {
        const string Prefix = "nexaloak: ";
        ProgramOutcome journal = await ProgramOutcome.OfAsync(
            _launcher, ["journalctl", $"--unit={Name}", "--lines=20", "--output=cat", "--no-pager"], cancellationToken);
        return journal.Lines.LastOrDefault(line => line.StartsWith(Prefix, StringComparison.Ordinal))?[Prefix.Length..];
    }

    private string Property(string name) =>
        _properties.FirstOrDefault(line => line.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..] ?? "";
}
