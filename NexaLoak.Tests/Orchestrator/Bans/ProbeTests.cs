using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Membership;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>Agents inside the countries of the users.</summary>
[Parallelizable]
[Slow]
public sealed class ProbeTests
{
    [Test]
    public void Only_what_a_probe_has_signed_counts_whoever_brings_it()
    {
        var fleet = new BannedFleet();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        fleet.State.Send(new Command { AdmitProbe = new AdmitProbe { Name = "home", Key = ByteString.CopyFrom(key.ExportSubjectPublicKeyInfo()), Network = "AS64501" } });

        Assert.That(fleet.State.Send(Round(other, 1), 3).Accepted, Is.False);
        Assert.That(fleet.Fleet.Bans.Observers, Is.Empty);
        Assert.That(fleet.State.Send(Round(key, 1), 3).Accepted, Is.True);
        Assert.That(fleet.Fleet.Bans.Observers["probe/home"], Has.Property("Network").EqualTo("AS64501").And.Property("Source").EqualTo("probe"));
        Assert.That(fleet.Fleet.Bans.Observers["probe/home"].Servers["n2"].BadRounds, Is.EqualTo(1));

        fleet.State.Send(new Command { AdmitProbe = new AdmitProbe { Name = "home", IsOver = true } });
        Assert.That(fleet.State.Send(Round(key, 2), 3).Accepted, Is.False);
        Assert.That(fleet.Fleet.Bans.Observers, Is.Empty);
    }

    [Test]
    public void A_probe_whose_clock_was_wrong_once_is_heard_again_when_it_is_right()
    {
        const ulong Now = FleetBuilder.Time / 1000;
        var fleet = new BannedFleet();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        fleet.State.Send(new Command { AdmitProbe = new AdmitProbe { Name = "home", Key = ByteString.CopyFrom(key.ExportSubjectPublicKeyInfo()), Network = "AS64501" } });
        Assert.That(fleet.State.Send(Round(key, Now + 100_000)).Accepted, Is.False);
        Assert.That(fleet.State.Send(Round(key, Now)).Accepted, Is.True);
        Assert.That(fleet.Fleet.Bans.Observers["probe/home"].Round, Is.EqualTo(Now));
    }

    [TestCase("""{ "port": 443, "protocol": "vless" }""", false)]
    [TestCase("""{ "port": 443, "protocol": "vless", "streamSettings": { "security": "tls" } }""", true)]
    [TestCase("""{ "port": 443, "protocol": "vless", "streamSettings": { "network": "ws", "security": "tls" } }""", true)]
    [TestCase("""{ "port": 443, "protocol": "vless", "streamSettings": { "security": "reality" } }""", true)]
    public void The_path_of_the_page_goes_without_TLS_only_where_the_service_speaks_none(string inbound, bool isTls)
    {
        var fleet = new BannedFleet();
        fleet.State.Send(new Command { SetVpnConfiguration = new SetVpnConfiguration { Document = $$"""{ "inbounds": [{{inbound}}] }""" } });
        Assert.That(new ServedPort(fleet.State, new VpnSettings(443)).IsTls, Is.EqualTo(isTls));
    }

    [TestCase("www.example.org:443", 2053)]
    [TestCase("${site}", null)]
    public void The_page_is_expected_only_on_a_port_that_has_it(string target, int? other)
    {
        ServedPort port = PortOf($$"""
            { "port": 2053, "protocol": "trojan", "streamSettings": { "security": "tls" } },
            { "port": "${port}", "protocol": "vless",
              "streamSettings": { "security": "reality", "realitySettings": { "target": "{{target}}" } } }
            """);
        Assert.That((port.HasPage, port.OtherPagePort?.Port, port.PageProblem), Is.EqualTo((other is null, other, (string?)null)));
    }

    [Test]
    public void A_config_without_the_page_is_named_with_a_remedy() =>
        Assert.That(PortOf("""{ "port": 443, "protocol": "vmess" }""").PageProblem, Does.Contain("\"site\": { \"port\""));

    private static ServedPort PortOf(string inbounds)
    {
        var fleet = new BannedFleet();
        var set = new SetVpnConfiguration { Document = $$"""{ "inbounds": [{{inbounds}}] }""" };
        fleet.State.Send(new Command { SetVpnConfiguration = set });
        return new ServedPort(fleet.State, new VpnSettings(443));
    }

    [Test]
    public void A_server_without_a_vote_passes_on_what_probes_leave_there_and_tells_of_itself_alone()
    {
        FleetState state = MembershipTests.Founded();
        state.Send(MembershipTests.Offer());
        state.Send(MembershipTests.Join("a", 11));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        state.Send(new Command { AdmitProbe = new AdmitProbe { Name = "home", Key = ByteString.CopyFrom(key.ExportSubjectPublicKeyInfo()), Network = "AS64501" } });

        RelayReport[] relayed =
        [
            new() { Node = "n4", Probe = Round(key, 1).ReportProbe },
            new() { Node = "n4", Connections = new ReportConnections { Networks = { new NetworkUse { Network = "AS64501", Clients = 3 } } } },
            new() { Node = "n4", Ipv6 = "2001:db8::4" },
        ];
        Assert.That(relayed.Select(report => state.Send(new Command { RelayReport = report }).Accepted), Has.All.True);

        FleetData fleet = state.View.Fleet;
        Assert.That(fleet.Bans.Observers, Contains.Key("probe/home"));
        Assert.That(fleet.Bans.Uses.Keys, Is.EqualTo(["n4"]));
        Assert.That(fleet.Ipv6, Is.EqualTo(new Dictionary<string, string> { ["n4"] = "2001:db8::4" }));
    }

    [Test]
    [Long]
    public async Task A_probe_tries_a_server_through_its_VPN_port_and_tells_the_fleet()
    {
        V2Ray.Require();
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(plan => Alone.Reaching(cloud, plan) with { VpnPort = Alone.FreePort() });
        files.Edit(root => root["vpn"]!["run"] = "child");
        using ProgramRun node = files.Serve();
        string document = Path.Combine(files.Root, "document.json");
        await File.WriteAllTextAsync(document, V2Ray.Document().ToString());
        await Eventually.HoldsAsync(async () => (await AskAsync("ban", "probe", "home", "--network", "AS64501")).ExitCode == 0, "the servers have a page");
        await Eventually.HoldsAsync(async () => (await AskAsync("vpn", "set", document)).ExitCode == 0, "the fleet takes the document");
        await Eventually.Holds(() => cloud.Records.Length == 1, "the server is in the domain");
        string observers = Path.Combine(files.Root, "observers.json");
        await File.WriteAllTextAsync(observers, """{ "controls": [], "observers": [] }""");
        Assert.That((await AskAsync("ban", "observers", observers)).ExitCode, Is.Zero);
        string token = (await AskAsync("ban", "probe", "home", "--network", "AS64501")).Output[0];
        Assert.That(ProbeToken.TryParse(token, out ProbeToken? read) ? read.Controls : null, Is.Empty, "the probe contacts no other host");

        ProgramResult tried = new(1, [], []);
        await Eventually.HoldsAsync(async () => (tried = await ProgramRun.RunAsync("probe", token, "--once")).ExitCode == 0, "the probe reaches the server");

        Assert.That(tried.Output, Has.Some.Match("^n1  .*  reached$"), tried.Text);
        Assert.That(tried.Output, Has.None.Contains("signature"));
        await Eventually.HoldsAsync(async () => (await AskAsync("ban", "list")).Output.Contains("  probe/home in AS64501: reached"), "the fleet knows");

        await AskAsync("ban", "probe", "home", "--revoke");
        ProgramResult revoked = await ProgramRun.RunAsync("probe", token, "--once");
        Assert.That(revoked.Output, Has.One.Contains("No server accepted this probe's signature"));
        Assert.That(revoked.ExitCode, Is.EqualTo(1));
        Assert.That(await node.TerminateAsync(), Is.Zero);

        Task<ProgramResult> AskAsync(params string[] command) => ProgramRun.RunAsync([.. command, "--config", files.Config]);
    }

    [Test]
    public void A_token_survives_being_copied()
    {
        var token = new ProbeToken("home", [1, 2, 3], "vpn.example.com", 443, "abc", true, ["203.0.113.1:443"], [4]);
        string copied = $"  \"{token.ToString().Insert(30, "\r\n  ")}\" ";
        Assert.That(ProbeToken.TryParse(copied, out ProbeToken? read), Is.True);
        Assert.That(read!.ToString(), Is.EqualTo(token.ToString()));
        Assert.That(ProbeToken.TryParse(token.ToString()[..^9], out _), Is.False);
        Assert.That(ProbeToken.TryParse("nexaloak1-abc", out _), Is.False);
    }

    private static Command Round(ECDsa key, ulong number)
    {
        var round = new ProbeRound { Number = number };
        for (int node = 1; node <= 5; node++)
        {
            round.Sights.Add(new ReachSight { Node = $"n{node}", Address = FleetBuilder.Address(node), Reach = node == 2 ? ReachClass.Frozen : ReachClass.Ok });
        }

        ByteString bytes = round.ToByteString();
        return new Command { ReportProbe = new ReportProbe { Name = "home", Round = bytes, Signature = ByteString.CopyFrom(key.SignData(bytes.Span, HashAlgorithmName.SHA256)) } };
    }
}
