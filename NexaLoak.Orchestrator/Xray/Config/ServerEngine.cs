namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>The engine that serves an inbound, which decides what some settings mean.</summary>
/// <param name="Kind">V2Ray or Xray.</param>
/// <param name="Version">Its version.</param>
internal sealed record ServerEngine(EngineKind Kind, Version Version)
{
    /// <summary>Assumed when the version is unknown, because its defaults admit the fewest apps.</summary>
    public static ServerEngine LatestXray { get; } = new(EngineKind.Xray, TestedXray.Version);

    /// <summary>Whether it is Xray.</summary>
    public bool IsXray => Kind is EngineKind.Xray;

    /// <summary>The engine with a name such as "Xray 26.7.28"; the name is empty if it is unknown.</summary>
    public static ServerEngine Of(EngineKind kind, string name) =>
        new(kind, Version.TryParse(name.Split(' ')[^1], out Version? version) ? version : LatestXray.Version);
}
