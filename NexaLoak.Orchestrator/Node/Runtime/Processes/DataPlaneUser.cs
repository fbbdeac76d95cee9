namespace NexaLoak.Orchestrator.Processes;

/// <summary>What the package sets up for the data plane's own user.</summary>
internal static class DataPlaneUser
{
    /// <summary>The name of the user, and of its group.</summary>
    public const string Name = "nexaloak-vpn";

    /// <summary>The shared directory in which it creates its sockets.</summary>
    public const string Sockets = "sockets";

    // Only the data plane's unit sets it.
    private const string Variable = "NEXALOAK_SHARED_FILES";

    /// <summary>The directory of the <see cref="SharedFiles"/> if this process runs in such a data plane; otherwise <c>null</c>.</summary>
    public static string? OwnRoot => Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } root ? root : null;

    /// <summary>The files for the data plane at a socket; <c>null</c> if it does not come from the package.</summary>
    public static ISharedFiles? FilesFor(string socket) =>
        Path.ChangeExtension(socket, null) is var root
        && Directory.Exists(root)
        && !OperatingSystem.IsWindows()
        && GroupAccess.Of(Name) is { } group
            ? new SharedFiles(root, group, TimeProvider.System)
            : null;
}
