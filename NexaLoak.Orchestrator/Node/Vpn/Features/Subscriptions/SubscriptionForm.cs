namespace NexaLoak.Orchestrator.Features.Subscriptions;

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

    /// <summary>A profile for sing-box 1.14 or later. Earlier versions refuse its TLS handshake timeout.</summary>
    SingBoxWithTimeout,

    /// <summary>A dynamic access key for Outline.</summary>
    Outline,

    /// <summary>Links for an app that is based on sing-box.</summary>
    SingBoxLinks,

    /// <summary>Links for a known app that is based on neither Xray nor sing-box.</summary>
    AnyCoreLinks,
}
