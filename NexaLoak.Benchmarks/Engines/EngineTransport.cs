namespace NexaLoak.Benchmarks.Engines;

/// <summary>How the client of a <see cref="MeasuredEngine"/> connects.</summary>
internal enum EngineTransport
{
    /// <summary>VLESS over TLS for V2Ray, and Vision behind REALITY for Xray.</summary>
    Tcp,

    /// <summary>XHTTP behind Vision's fallback, as in the preset.</summary>
    Xhttp,

    /// <summary>Hysteria2 with Salamander.</summary>
    Hysteria,
}
