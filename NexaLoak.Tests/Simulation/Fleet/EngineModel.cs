using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A server's engine. Its config is what the production code writes from the state that this server has received.</summary>
internal sealed class EngineModel(Server server) : IVpnReporter
{
    private object?[] _inputs = [];
    private int _served;

    public static VpnSettings Settings { get; } = new(Port: 443) { Run = VpnRun.Child, Engine = EngineKind.Xray };

    public VpnReport Report =>
        server.IsEntry ? new(VpnServiceState.Elsewhere, "", 0, "", "")
        : server.Replica.View.Fleet.DocumentOn(server.Name).Version is > 0 and var version
            ? new(VpnServiceState.Running, "Xray", version, "", "")
        : new(VpnServiceState.Unconfigured, "", 0, "", "");

    /// <summary>Null until the server has received a config. Without the secrets, the engine keeps its last one.</summary>
    public RunningConfig? Config
    {
        get
        {
            FleetData fleet = server.Replica.View.Fleet;
            object?[] inputs = [fleet.DocumentOn(server.Name), fleet.VpnRollout, fleet.Secrets, fleet.Users, server.Delivered.Basis];
            int served = fleet.Users.EnumerateServed(server.Process!.Proposer.NowUnixMs).Count();
            if (fleet.DocumentOn(server.Name) is { Version: > 0 } document && (served != _served || !IsSame(inputs)) && server.HasSecrets)
            {
                (_inputs, _served) = (inputs, served);
                OperatorDocument template = OperatorDocument.Parse(document.Text, "the VPN config");
                field = new RunningConfig(server.Process.Get<VpnConfigurator>().Merge(template, inside: [], fleet, EngineKind.Xray));
            }

            return field;
        }
    }

    /// <summary>The name of a version. One with an odd number stops, which only a server's checks can find out.</summary>
    public static string VersionOf(int serial, bool isBroken) => $"Xray 26.6.{(2 * serial) + (isBroken ? 1 : 0)}";

    public static bool IsBroken(string version) => version.Length > 0 && (version[^1] - '0') % 2 == 1;

    private bool IsSame(object?[] inputs) => inputs.SequenceEqual(_inputs, ReferenceEqualityComparer.Instance);
}
