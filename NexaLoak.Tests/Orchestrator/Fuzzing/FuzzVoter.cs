using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn;

namespace NexaLoak.Tests.Orchestrator.Fuzzing;

/// <summary>The parts of a voter that turn a VPN config into engine configs and subscriptions. It starts no engine.</summary>
internal sealed class FuzzVoter : IRevisionSecrets, IDisposable
{
    public const string PanelKey = "the key";

    private const string Key = "AQIDBAUGBwgJCgsMDQ4PEBESExQVFhcYGRobHB0eHyA";

    private readonly TempDirectory _folder = new();
    private readonly ChildLauncher _launcher = new();
    private readonly SubscriptionDesk _subscriptions;

    public FuzzVoter(FuzzFleet fleet)
    {
        File.WriteAllText(Path.Combine(_folder.Path, "reality.key"), Key);
        File.WriteAllText(Path.Combine(_folder.Path, "x25519.key"), $"mlkem768x25519plus.random.0s.100-111-1111.{Key}");
        File.WriteAllText(Path.Combine(_folder.Path, "mlkem.key"), $"mlkem768x25519plus.native.600s.{new string('A', 86)}");
        File.WriteAllText(Path.Combine(_folder.Path, "large"), new string('a', 60_000));
        var site = new VpnSite("n1", IPAddress.Parse("10.0.0.1"), _folder.Path, _folder.Path, [])
        {
            Machine = () => [],
            Domain = FuzzFleet.Self.Domain,
            CheckUser = () => Guid.Empty.ToString(),
            Page = "/data/page.sock",
            UsersSocket = "/data/users.sock",
            GateSocket = "/data/gate.sock",
            SiteSocket = "/data/site.sock",
            SiteHttpSocket = "/data/http.sock",
        };
        var shelf = new EngineShelf(Settings, site, _launcher, fleet.State);
        var certificate = new CertificateFile(site, new FakeCertificate { Pem = "PEM" });
        Configurator = new VpnConfigurator(Settings, site, _launcher, shelf, certificate, fleet.Time, Adopted, secrets: this);
        Impact = new ImpactCheck(Settings, site, Configurator, fleet.Time);
        var ways = new ServerWays(Configurator, FuzzFleet.Self, fleet.Time);
        var requests = new FleetRequests(fleet.State, new FleetProposer(fleet.Raft, fleet.Time), fleet.Time);
        var assignment = new ServerAssignment(fleet.State, requests, ways, fleet.Time);
        var secrets = new FakeSecrets { Texts = { [SecretNames.Marzban] = PanelKey } };
        Devices = new DeviceAdmission(fleet.State, requests, fleet.Time, NullLogger<DeviceAdmission>.Instance);
        _subscriptions = new SubscriptionDesk(
            fleet.State,
            ways,
            assignment,
            secrets,
            Settings,
            site,
            FuzzFleet.Self,
            Fetches,
            Devices,
            fleet.Time
        );
    }

    public VpnSettings Settings { get; } = new(20_000) { Engine = EngineKind.Xray, Run = VpnRun.Child };

    public AdoptedConfiguration Adopted { get; } = new();

    public VpnConfigurator Configurator { get; }

    public ImpactCheck Impact { get; }

    public PendingFetches Fetches { get; } = new();

    public DeviceAdmission Devices { get; }

    public IReadOnlyDictionary<string, string> On(string server, FleetData? fleet = null) =>
        new Dictionary<string, string> { [SecretNames.RealityKey] = Key };

    /// <summary>The response to a subscription request; <c>null</c> if there is no such subscription.</summary>
    public Subscription? Subscribe(SubscriptionQuery query)
    {
        Subscription? response = Fuzzer.Result(_subscriptions.FindAsync(query, CancellationToken.None));
        Fuzzer.Require(response?.Headers.Values.Any(value => value.Any(char.IsControl)) != true, "each header is one line");
        return response;
    }

    public void Dispose()
    {
        _launcher.Dispose();
        _folder.Dispose();
    }
}
