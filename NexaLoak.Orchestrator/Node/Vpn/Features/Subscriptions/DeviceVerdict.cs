namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Whether a device gets the servers of a subscription.</summary>
internal enum DeviceVerdict
{
    /// <summary>It does.</summary>
    Admitted,

    /// <summary>Other devices hold all of the user's slots.</summary>
    LimitReached,

    /// <summary>The fleet requires a hardware ID, and the app sent none.</summary>
    IdMissing,
}
