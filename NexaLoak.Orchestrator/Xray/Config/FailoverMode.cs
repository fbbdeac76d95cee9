namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>How often the profiles make apps probe their servers: <c>nexaloak.failover</c>.</summary>
internal enum FailoverMode
{
    /// <summary>Few probes, because they count against the user's quota.</summary>
    Economical,

    /// <summary>All members every few seconds, for hundreds of megabytes a day.</summary>
    Fast,
}
