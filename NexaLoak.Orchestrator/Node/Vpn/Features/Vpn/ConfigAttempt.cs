using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>The outcome of applying a template and its secrets on this server.</summary>
/// <param name="Version">The template's version.</param>
/// <param name="Certificate">The certificate with its key.</param>
/// <param name="RealityKey">The fleet's REALITY private key.</param>
internal sealed record ConfigAttempt(ulong Version, string Certificate, string RealityKey)
{
    /// <summary>The kind of engine that they were applied for.</summary>
    public EngineKind Engine { get; init; }

    /// <summary>The admin name's certificate with its key; empty for none.</summary>
    public string AdminCertificate { get; init; } = "";

    /// <summary>Why the engine does not use them; empty if it does.</summary>
    public string Error { get; init; } = "";

    /// <summary>Whether the engine was started with them and exited. Otherwise an error has affected no user.</summary>
    public bool HasCrashed { get; init; }
}
