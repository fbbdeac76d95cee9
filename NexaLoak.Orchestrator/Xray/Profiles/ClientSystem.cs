namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>An operating system for which the page offers apps.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Markers">One of these is in the user agent of its browsers.</param>
internal sealed record ClientSystem(string Name, params string[] Markers)
{
    public static readonly ClientSystem Android = new("Android", "Android");
    public static readonly ClientSystem Ios = new("iOS", "iPhone", "iPad");
    public static readonly ClientSystem WindowsPC = new("Windows", "Windows");
    public static readonly ClientSystem MacOS = new("macOS", "Macintosh");
    public static readonly ClientSystem Linux = new("Linux", "Linux");

    // Android's browsers also name Linux.
    private static readonly ClientSystem[] All = [Android, Ios, WindowsPC, MacOS, Linux];

    /// <summary>A browser's system; <c>null</c> if it is unknown.</summary>
    public static ClientSystem? Of(string agent) =>
        Array.Find(All, system => system.Markers.Any(marker => agent.Contains(marker, StringComparison.Ordinal)));
}
