using System.Net;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;
using NexaLoak.Tests.Orchestrator.Vpn;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>All that one server derives from a VPN config.</summary>
/// <param name="Answers">The report, path IDs, links, ports and health checks.</param>
/// <param name="Files">The engine's config and the profiles, by name.</param>
[UnsupportedOSPlatform("windows")]
internal sealed record Recording(string[] Answers, (string Name, string Text)[] Files)
{
    public const string Address = "203.0.113.1";

    private const string Domain = "vpn.example.com";
    private const string CheckUser = "00000000-0000-4000-8000-000000000001";

    private static readonly FleetUser User = new()
    {
        Name = "anna",
        Number = 1,
        Id = "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11",
    };

    private static readonly FleetData Fleet = FleetData.Empty with
    {
        Users = FleetUsers.None.Set(User),
        Vpn = FleetData.Empty.Vpn with { Names = [Domain, "standby.example.net"] },
        Bans = FleetData.Empty.Bans with { Page = "4f1c9a" },
    };

    /// <param name="config">The config, which may have private values.</param>
    /// <param name="kind">The server's engine.</param>
    /// <param name="running">The config of the engine that the node finds running; <c>null</c> for none.</param>
    public static Recording Of(string config, EngineKind kind, string? running = null)
    {
        var text = new SealedText(config);
        OperatorDocument document = OperatorDocument.Parse(text.Text, "the VPN config");
        document = document.With(text.Resolve(document, _ => null)).With([new(Placeholders.Reality, MatrixNode.Keys["reality.key"])]);

        using var folder = new TempDirectory();
        using var launcher = new ChildLauncher();
        foreach ((string name, string key) in MatrixNode.Keys)
        {
            File.WriteAllText(Path.Combine(folder.Path, name), key);
        }

        var settings = new VpnSettings(443) { Engine = kind, Run = VpnRun.Child };
        VpnSite site = SiteIn(folder.Path);
        var certificate = new CertificateFile(site with { RuntimeDirectory = folder.Path }, new FakeCertificate { Pem = "PEM" });
        var engines = new EngineShelf(settings, site, launcher, new FleetState());
        var adopted = new AdoptedConfiguration();
        if (running is not null)
        {
            adopted.OnAdopted(running.Replace("/folder", folder.Path, StringComparison.Ordinal));
        }

        var configurator = new VpnConfigurator(settings, site, launcher, engines, certificate, TimeProvider.System, adopted);

        string served = configurator.Merge(document, configurator.Inside(Fleet), Fleet);
        JsonObject root = configurator.Fill(document, Fleet);
        var engine = ServerEngine.Of(kind, kind is EngineKind.Xray ? "26.7.28" : "4.34.0");
        IReadOnlyList<ClientServer> entries = ClientServer.In(root, User, Address, Domain, "n1", engine);
        var report = new InboundReport(root, Address, Domain, engine, settings.Run, settings.Port);
        (List<CheckedInbound> checks, var skipped) = InboundReader.Read(UserLists.Read(served), CheckUser, Domain, engine.IsXray);
        return new Recording(
            [
                .. report.Describe(Domain).Zip(report.StatusIn(Fleet), Describe),
                .. entries.Select(entry => $"link {LinkImporter.Decode(ClientLinks.Of(entry))}"),
                $"firewall {PortRange.Write(PublicPorts.Of(document, settings.Port, Address)).TrimEnd().Replace("\n", ", ")}",
                .. WebPort.In(root, settings.Port, Address).Where(port => port.IsPublic).Select(Describe),
                .. checks.Select(check => $"check {check.Name} at {check.EndPoint}{(check.IsDatagram ? " over UDP" : "")}"),
                .. skipped.Select(result => $"no check of {result.Inbound}: {result.Detail}"),
            ],
            [
                ("engine.json", served.Replace(folder.Path, "/folder", StringComparison.Ordinal)),
                ("checks.json", ClientConfiguration.Outbounds(checks, new Dictionary<string, string>(), engine.IsXray).ToJsonString()),
                .. ProfilesOf(entries, DirectSites.In(root)),
            ]
        );
    }

    /// <summary>The answers, and a digest of each file.</summary>
    public string ToText() =>
        string.Concat(Answers.Concat(Files.Select(file => $"file {file.Name} {Digest(file.Text)}")).Select(line => $"{line}\n"));

    private static string Digest(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..16];

    private static VpnSite SiteIn(string folder) =>
        new("n1", IPAddress.Parse(Address), folder, "/data", [])
        {
            Domain = Domain,
            Machine = () => [],
            CheckUser = () => CheckUser,
            Page = "/data/page.sock",
            UsersSocket = "/data/users.sock",
            GateSocket = "/data/gate.sock",
            SiteSocket = "/data/site.sock",
            SiteHttpSocket = "/data/site-http.sock",
        };

    private static string Describe(WebPort port) =>
        $"web port {port.Port} at {port.Listener}: TLS {port.IsTls}, subscriptions {port.HasSubscriptions}, site {port.HasSite}";

    // Only what does not work is spelled out. The digest covers the rest of the report.
    private static string Describe(VpnInbound inbound, InboundStatus status)
    {
        var update = new VpnTemplateUpdateResponse(0, false, null, null, false, [inbound], []);
        string report = InboundReportText.Describe(update);
        IEnumerable<string> failing = report.Split('\n').Where(line => line.Contains("  no: ")).Select(line => line.Trim().Split(' ')[0]);
        return $"inbound {inbound.Name}: {inbound.Link.Detail}; paths {string.Join(' ', status.Paths!.Select(path => path.Id))}; "
            + $"without [{string.Join(' ', failing)}]; report {Digest(report + string.Concat(status.Apps))}";
    }

    // Each entry gets a location of its own, because a profile has only some entries of a location.
    private static (string, string)[] ProfilesOf(IReadOnlyList<ClientServer> entries, DirectSites direct)
    {
        ClientServer[] all = [.. entries.Select(entry => entry with { Location = entry.Title })];
        ClientCore oldXray = ClientCore.Xray with { Version = XrayVersions.Xhttp };
        return
        [
            ("links.txt", LinkList.Of(all, core: null)),
            ("xray.json", XrayProfile.Of(all, direct).ToJsonString(ReadableJson.Options)),
            ("old-xray.json", XrayProfile.Of(all, direct, core: oldXray).ToJsonString(ReadableJson.Options)),
            ("sing-box.json", SingBoxProfile.Of(all, direct).ToJsonString(ReadableJson.Options)),
            ("clash.yaml", ClashProfile.Write(all, direct)),
            ("stash.yaml", ClashProfile.Write(all, direct, core: ClientCore.Stash)),
            ("outline.json", OutlineProfile.Of(all).ToJsonString()),
        ];
    }
}
