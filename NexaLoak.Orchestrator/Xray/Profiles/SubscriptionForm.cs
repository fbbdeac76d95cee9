namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>The forms that apps read a subscription in.</summary>
internal enum SubscriptionForm
{
    /// <summary>A link a line, in Base64: what every app reads that knows none of the others.</summary>
    Links,

    /// <summary>A profile for sing-box.</summary>
    SingBox,

    /// <summary>A profile for Clash Meta.</summary>
    Clash,

    /// <summary>Configurations for Xray.</summary>
    Xray,

    /// <summary>A page for people.</summary>
    Page,

    /// <summary>A dynamic access key for Outline.</summary>
    Outline,
}
