namespace NexaLoak.Orchestrator.Features;

/// <summary>Knows where a new server would get its VPN engine from. Thread-safe.</summary>
internal interface IEngineSupply
{
    /// <summary>Why a server like this one, with only Debian's V2Ray, would lack the engine; <c>null</c> if it would not.</summary>
    string? WhyNewServerLacksEngine();
}
