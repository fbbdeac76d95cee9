using System.Net;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>Which servers' addresses are worth a restart of the engine.</summary>
public sealed class BlockedAddressTests
{
    [Test]
    public void A_promoted_server_is_blocked_but_restarts_no_engine()
    {
        FleetData founders = LargeFleet.Of(3);
        FleetData fleet = founders with
        {
            Nodes = founders.Nodes.SetItem("n3", founders.Nodes["n3"] with { Address = "203.0.113.3", RaftAddress = "203.0.113.3:7400" }),
            Membership = founders.Membership with { Voters = [1, 2, 3] },
        };
        using var launcher = new ChildLauncher();
        var settings = new VpnSettings(443);
        var site = new VpnSite("n1", IPAddress.Loopback, "/run", "/data", []) { Machine = () => [] };
        var configurator = new VpnConfigurator(
            settings,
            site,
            launcher,
            new EngineShelf(settings, site, launcher, new FleetState()),
            new CertificateFile(site, new FakeCertificate()),
            TimeProvider.System
        );

        Assert.That(fleet.Membership.Votes(fleet.Nodes["n3"]), Is.True);
        Assert.That(configurator.Inside(fleet).Except(configurator.Needed(fleet)), Has.Member("203.0.113.3/32"));
    }
}
