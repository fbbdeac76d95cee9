using System.Net;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A server's engine. Its config is what the production code writes from the state that this server has received.</summary>
internal sealed class EngineModel
{
    public const string GateSocket = "/simulated/gate.sock";
    public const string SiteSocket = "/simulated/site.sock";

    private readonly Server _server;
    private readonly TimeProvider _clock;
    private readonly VpnConfigurator _configurator;
    private object?[] _inputs = [];
    private int _served;

    public EngineModel(World world, Server server, TimeProvider clock)
    {
        (_server, _clock) = (server, clock);
        VpnSite site = SiteOf(world, server);
        var secrets = new PlainSecrets(server.Replica, server.Name);
        var engines = new EngineShelf(Settings, site, Launcher, server.Replica);
        _configurator = new VpnConfigurator(Settings, site, Launcher, engines, new CertificateFile(site, secrets), clock, reality: secrets);
    }

    public static VpnSettings Settings { get; } = new(Port: 443) { Run = VpnRun.Child, Engine = EngineKind.Xray };

    /// <summary>The services require one, and start nothing with it.</summary>
    public static ChildLauncher Launcher { get; } = new();

    /// <summary>Null until the server has received a config.</summary>
    public RunningConfig? Config
    {
        get
        {
            FleetData fleet = _server.Replica.View.Fleet;
            object?[] inputs = [fleet.DocumentOn(_server.Name), fleet.VpnRollout, fleet.Secrets, fleet.Users];
            int served = fleet.Users.EnumerateServed(_clock.GetUtcNow().ToUnixTimeMilliseconds()).Count();
            if (fleet.DocumentOn(_server.Name) is { Version: > 0 } document && (served != _served || !IsSame(inputs)))
            {
                (_inputs, _served) = (inputs, served);
                OperatorDocument template = OperatorDocument.Parse(document.Text, "the VPN config");
                field = new RunningConfig(_configurator.Merge(template, inside: [], fleet, EngineKind.Xray));
            }

            return field;
        }
    }

    public static VpnSite SiteOf(World world, Server server) =>
        new(server.Name, IPAddress.Parse(server.Addresses[0]), world.Directory, world.Directory, Members: [])
        {
            Domain = server.Domain,
            Page = "/simulated/page.sock",
            UsersSocket = "/simulated/users.sock",
            GateSocket = GateSocket,
            SiteSocket = SiteSocket,
            SiteHttpSocket = "/simulated/http.sock",
            Machine = () => [],
        };

    private bool IsSame(object?[] inputs) => inputs.SequenceEqual(_inputs, ReferenceEqualityComparer.Instance);
}
