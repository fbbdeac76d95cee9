using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A server's engine. Its config is what the production code writes from the state that this server has received.</summary>
internal sealed class EngineModel(Server server, VpnConfigurator configurator, TimeProvider clock)
{
    private object?[] _inputs = [];
    private int _served;

    public static VpnSettings Settings { get; } = new(Port: 443) { Run = VpnRun.Child, Engine = EngineKind.Xray };

    /// <summary>Null until the server has received a config.</summary>
    public RunningConfig? Config
    {
        get
        {
            FleetData fleet = server.Replica.View.Fleet;
            object?[] inputs = [fleet.DocumentOn(server.Name), fleet.VpnRollout, fleet.Secrets, fleet.Users];
            int served = fleet.Users.EnumerateServed(clock.GetUtcNow().ToUnixTimeMilliseconds()).Count();
            if (fleet.DocumentOn(server.Name) is { Version: > 0 } document && (served != _served || !IsSame(inputs)) && server.HasSecrets)
            {
                (_inputs, _served) = (inputs, served);
                OperatorDocument template = OperatorDocument.Parse(document.Text, "the VPN config");
                field = new RunningConfig(configurator.Merge(template, inside: [], fleet, EngineKind.Xray));
            }

            return field;
        }
    }

    private bool IsSame(object?[] inputs) => inputs.SequenceEqual(_inputs, ReferenceEqualityComparer.Instance);
}
