namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>What one user's app holds.</summary>
internal sealed class UserApp(string user)
{
    public string User => user;

    /// <summary>Null until the operator hands one out.</summary>
    public Uri? Url { get; set; }

    public bool HasUrlWorked { get; set; }

    public ShareLink[] Links { get; set; } = [];

    public TimeSpan UpdatedAt { get; set; }

    public TimeSpan UpdatesAt { get; set; }

    /// <summary>When the app got the last links that have worked.</summary>
    public TimeSpan ServedWithLinksOf { get; set; }

    /// <summary>Whether the user has been served, and has not lost all access with the operator's knowledge since.</summary>
    public bool IsOwedAccess { get; set; }
}
