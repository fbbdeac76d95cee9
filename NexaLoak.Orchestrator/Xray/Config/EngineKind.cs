namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>The programs that can serve a VPN.</summary>
internal enum EngineKind
{
    /// <summary>V2Ray 4 or 5.</summary>
    V2Ray,

    /// <summary>Xray, which began as a copy of V2Ray and has gone its own way since.</summary>
    Xray,
}
