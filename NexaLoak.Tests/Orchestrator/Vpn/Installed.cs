using NexaLoak.Orchestrator.Features.Vpn.Engines;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>The real engines on this machine.</summary>
internal static class Installed
{
    /// <summary>Returns the engine, or skips the test.</summary>
    public static Engine Require(bool isXray) =>
        isXray
            ? new Engine(Prerequisites.Program("xray"), EngineKind.Xray, new Version(26, 5))
            : new Engine(Prerequisites.Program(V2Ray.Program), EngineKind.V2Ray, new Version(4, 34));
}
