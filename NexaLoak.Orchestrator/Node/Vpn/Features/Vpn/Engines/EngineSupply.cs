using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <inheritdoc/>
internal sealed class EngineSupply(VpnSettings settings, EngineFiles files, FleetState state) : IEngineSupply
{
    /// <inheritdoc/>
    public string? WhyNewServerLacksEngine()
    {
        FleetEngine engine = state.View.Fleet.Engine;
        string architecture = EngineArchive.OwnArchitecture;
        if (settings.Run is VpnRun.Child && engine.Distributes(engine.Name))
        {
            return engine.BuildOf(engine.Name, architecture) is { } build && files.Has(build.Hash)
                ? null
                : $"A new server would get no engine: this voter has no file of {engine.Name} for {architecture}. "
                    + EngineText.HowToInstall(engine.Name);
        }

        bool needsXray = settings.Engine is EngineKind.Xray || EngineKinds.In(engine.Name) is EngineKind.Xray;
        return !needsXray || settings.Run is VpnRun.Elsewhere
            ? null
            : "A new server would get no engine: the fleet runs Xray, and the standard set-up installs V2Ray only. "
                + (settings.Run is VpnRun.Child ? "Run 'nexaloak vpn engine install', or install" : "Install")
                + " Xray with a setUp script of your own.";
    }
}
