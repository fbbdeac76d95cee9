using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Features.Countries;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Monitoring.Speed;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Secrets;
using NexaLoak.Tests.Orchestrator.Vpn.Engines;

namespace NexaLoak.Tests.Orchestrator.Api.Tours;

internal sealed class ProvisioningTour : ITour
{
    private const string Invalid = "400 invalid_request",
        NotFound = "404 not_found",
        Conflict = "409 conflict";

    // The provider has one unknown server. A new server never gets an address, and no deletion takes effect.
    private const string Script = """
        request=$(cat)
        case "$1" in
          list) echo "{\"servers\":[{\"id\":\"m1\",\"order\":\"0123456789abcdef\"}$(cat "$created" 2>/dev/null)]}" ;;
          create)
            order=$(sed 's/.*"order":"\([0-9a-f]*\)".*/\1/' <<<"$request")
            echo ",{\"id\":\"m2\",\"order\":\"$order\"}" >"$created"
            echo '{"servers":[{"id":"m2"}]}' ;;
          *) exit 1 ;;
        esac
        """;

    private const string CloudConfig = """
        { "limits": { "servers": 2, "monthly": 50 }, "clouds": [{ "name": "a", "exec": "cloud.sh", "regions": ["x"], "monthly": 5 }] }
        """;

    private const string Template = """
        {
          "inbounds": [{
            "tag": "users", "port": "${port}", "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" }
          }],
          "outbounds": [{ "tag": "direct", "protocol": "freedom" }]
        }
        """;

    public IEnumerable<TourStep> Steps(EmbeddedFleet fleet) =>
        Countries().Concat(Names(fleet)).Concat(Renewal(fleet)).Concat(Vpn(fleet)).Concat(Clouds(fleet));

    private static IEnumerable<TourStep> Countries() =>
        [
            new(CountryOperations.Update, """{ "country": "DE", "maxServers": 3 }""") { Contains = "de.vpn.example.com" },
            new(CountryOperations.Update, """{ "country": "de", "strategy": "round_robin" }""") { Contains = "\"maxServers\":3" },
            new(CountryOperations.Update, """{ "country": "de", "minServers": 4 }""", Invalid),
            new(CountryOperations.Update, """{ "country": "de", "maxServers": null }""") { Contains = "\"maxServers\":null" },
            new(CountryOperations.Update, """{ "country": "nl", "name": "de.vpn.example.com" }""", Conflict),
            new(CountryOperations.Update, """{ "country": "12345" }""", Invalid),
            new(CountryOperations.List) { Contains = "round_robin" },
            new(CountryOperations.Delete, """{ "country": "de" }""") { Contains = "de.vpn.example.com" },
            new(CountryOperations.Delete, """{ "country": "de" }""", NotFound),
        ];

    private static IEnumerable<TourStep> Names(EmbeddedFleet fleet) =>
        [
            new(DnsOperations.ListUnmanaged),
            new(DnsOperations.Adopt),
            new(DnsOperations.SetCdnName, """{ "name": "No Name" }""", Invalid),
            new(DnsOperations.SetCdnName, """{ "name": "cdn.example.com" }"""),
            new(DnsOperations.SetCdnName, """{ "name": "cdn2.example.com" }""", Conflict),
            new(DnsOperations.Retire, """{ "name": "cdn.example.com", "leaveRecords": true }""")
            {
                After = () => fleet.State.Names.IsKnown("vpn.example.com"),
                Contains = "forgotten",
            },
            new(DnsOperations.SetAdminName, """{ "name": "No Name" }""", Invalid),
            new(DnsOperations.SetAdminName, """{ "name": "office.example.com" }""", Conflict),
            new(DashboardOperations.Enable, Error: Conflict),
            new(DashboardOperations.Disable),
            new(DnsOperations.SetName, """{ "name": "No Name" }""", Invalid),
            new(DnsOperations.SetName, """{ "name": "vpn.other.test" }""", Invalid),
            new(DnsOperations.SetName, """{ "name": "standby.example.com" }"""),
            new(DnsOperations.Retire, """{ "name": "standby.example.com" }"""),
            new(DnsOperations.Retire, """{ "name": "other.example.com" }""", NotFound),
            new(CertificateOperations.Get) { Contains = "\"expiresAt\":null" },
            new(CertificateOperations.Issue, """{ "authority": "http://127.0.0.1/" }""", Invalid) { IsDryRunOnly = true },
            new(CertificateOperations.Issue, """{ "authority": "https://127.0.0.1/" }""") { IsDryRunOnly = true, Contains = "127.0.0.1" },
            new(CertificateOperations.StopRenewal, Error: NotFound),
        ];

    private static IEnumerable<TourStep> Renewal(EmbeddedFleet fleet)
    {
        // Should the controller try to renew meanwhile, it only reaches the test's emulator.
        var authority = new Uri($"https://{fleet.Cloudflare.ApiBaseAddress.Authority}/");
        IFleetSecrets secrets = fleet.Node.Services.GetRequiredService<IFleetSecrets>();
        Task set = secrets.SetAsync(SecretNames.Acme, CertificateAccount.Create(authority, "").ToString(), "test", default);
        var certificate = new JsonObject { ["name"] = SecretNames.DomainTls, ["value"] = TestCertificates.Create("*.example.com") };
        yield return new(SecretOperations.Set, certificate.ToJsonString())
        {
            After = () => set.IsCompletedSuccessfully,
            IsDryRunOnly = true,
            Contains = "nexaloak dns certificate disable",
        };
        yield return new(CertificateOperations.StopRenewal) { Contains = "\"renewedBy\":null" };
    }

    private static IEnumerable<TourStep> Vpn(EmbeddedFleet fleet)
    {
        const string Server = """{ "name": "n1" }""";
        string template = new JsonObject { ["content"] = Template }.ToJsonString();
        yield return new(VpnOperations.GetTemplate, Error: NotFound);
        yield return new(VpnOperations.SetTemplate, """{ "content": "a: b" }""", Invalid);
        yield return new(VpnOperations.SetTemplate, template) { Contains = "\"version\":1,\"changed\":true" };
        yield return new(VpnOperations.SetTemplate, template) { Contains = "\"version\":1,\"changed\":false" };
        yield return new(VpnOperations.GetTemplate) { Contains = "freedom" };
        yield return new(VpnOperations.GetConfig, Error: Conflict);
        yield return new(VpnOperations.GetStatus);
        yield return new(VpnOperations.GetInbounds);
        yield return new(VpnRolloutOperations.Get) { Contains = "\"change\":null" };
        yield return new(VpnRolloutOperations.Force, Error: Conflict);
        yield return new(VpnRolloutOperations.Cancel);
        yield return new(VpnServiceOperations.Stop, Server) { Contains = "\"stopped\":true" };
        yield return new(VpnServiceOperations.Start, Server);
        yield return new(VpnServiceOperations.Restart, Server);
        yield return new(VpnServiceOperations.Restart, """{ "name": "n9" }""", NotFound);
        yield return new(SpeedOperations.Run, """{ "name": "n1", "url": "http://127.0.0.1/" }""") { IsDryRunOnly = true };
        yield return new(SpeedOperations.Run, """{ "name": "n9", "url": "http://127.0.0.1/" }""", NotFound) { IsDryRunOnly = true };
        yield return new(SpeedOperations.Run, """{ "name": "n1", "url": "file" }""", Invalid) { IsDryRunOnly = true };
        yield return new(SpeedOperations.List) { Contains = "\"total\":0" };
        yield return new(TrafficOperations.Get);
        yield return new(TrafficOperations.GetMonth);
        yield return new(TrafficOperations.ListUsers);
        yield return new(EdgeOperations.ListBackends, Error: Conflict);
        yield return new(EngineOperations.Pin, """{ "name": "4.34.0" }""", NotFound);

        Task offer = fleet
            .Node.Services.GetRequiredService<FleetRequests>()
            .SendAsync(new Command { OfferEngine = new OfferEngine { Name = "V2Ray 4.34.0" } }, CancellationToken.None);
        yield return new(EngineOperations.Pin, """{ "name": "4.34.0" }""") { After = () => offer.IsCompletedSuccessfully };
        yield return new(EngineOperations.Get) { Contains = "{\"name\":\"V2Ray 4.34.0\"" };

        byte[] foreign = EngineZip.ForeignProgram;
        yield return new(EngineOperations.InstallFile, Error: Invalid) { Upload = foreign };
        yield return new(EngineOperations.InstallFile, """{ "version": "26.7.28" }""")
        {
            Upload = foreign,
            IsDryRunOnly = true,
            Contains = EngineZip.ForeignArchitecture,
        };
        yield return new(EngineOperations.InstallRelease, """{ "version": "26", "baseUrl": "http://127.0.0.1:9" }""", Invalid);
        yield return new(EngineOperations.InstallRelease, """{ "version": "latest", "baseUrl": "http://127.0.0.1:9" }""")
        {
            IsDryRunOnly = true,
        };
    }

    private static IEnumerable<TourStep> Clouds(EmbeddedFleet fleet)
    {
        string script = $"created='{Path.Combine(fleet.Files.Root, "created")}'\n{Script}";
        var config = new JsonObject
        {
            ["content"] = CloudConfig,
            ["files"] = new JsonObject { ["cloud.sh"] = script },
        };
        yield return new(ProvisioningOperations.GetClouds) { Contains = "\"limits\":null" };
        yield return new(ProvisioningOperations.CreateOrder, Error: Conflict);
        yield return new(ProvisioningOperations.SetConfig, new JsonObject { ["content"] = CloudConfig }.ToJsonString(), Invalid);
        yield return new(ProvisioningOperations.SetConfig, config.ToJsonString()) { Contains = "\"monthlyCents\":5000" };
        yield return new(ProvisioningOperations.CheckClouds) { Contains = "\"target\":\"a/x\",\"state\":\"ok\"" };
        yield return new(ProvisioningOperations.Resume);
        yield return new(ProvisioningOperations.AllowDeletions) { Contains = "\"wasPaused\":false" };
        yield return new(ProvisioningOperations.KeepServer, """{ "server": "a/m1" }""")
        {
            After = () => fleet.State.Machines.Deletions.Unknown.Count > 0,
            Contains = "kept",
        };
        yield return new(ProvisioningOperations.GetClouds) { Contains = "kept" };
        yield return new(ProvisioningOperations.KeepServer, """{ "server": "a/m9" }""", NotFound);
        yield return new(ProvisioningOperations.DeleteServer, """{ "server": "n1" }""", Conflict);
        yield return new(ProvisioningOperations.ForgetServer, """{ "server": "a-9" }""", NotFound);
        yield return new(ProvisioningOperations.Scale, """{ "servers": 0 }""", Invalid);
        yield return new(ProvisioningOperations.Scale, """{ "servers": 2 }""") { IsDryRunOnly = true, Contains = "in_progress" };
        yield return new(ProvisioningOperations.Scale, """{ "servers": 9 }""", Conflict) { IsDryRunOnly = true };
        yield return new(ProvisioningOperations.CreateOrder, """{ "replaces": "n9" }""", NotFound);
        yield return new(ProvisioningOperations.GetOrder, """{ "id": "0" }""", NotFound);

        var order = new TourStep(ProvisioningOperations.CreateOrder, """{ "cloud": "a" }""") { Contains = "\"monthlyCents\":500" };
        yield return order;
        string server = $$"""{ "server": "{{order.Reply!.Json["server"]}}" }""",
            id = (string)order.Reply.Json["id"]!;
        yield return new(ProvisioningOperations.GetOrder, $$"""{ "id": "{{id}}" }""") { Contains = "\"stage\":\"ordered\"" };
        yield return new(ProvisioningOperations.DeleteServer, server)
        {
            After = () => fleet.State.Machines.Machines[id].Stage == MachineStage.Created,
            Contains = "deleting",
        };
        yield return new(ProvisioningOperations.ForgetServer, server) { Contains = "deleted" };
        yield return new(ProvisioningOperations.TestCloud, """{ "cloud": "b" }""", NotFound);
        yield return new(ProvisioningOperations.TestCloud, """{ "cloud": "a", "maxMonthlyCents": 499 }""", Conflict);
        yield return new(ProvisioningOperations.TestCloud, """{ "cloud": "a" }""") { Contains = "\"monthlyCents\":500" };
    }
}
