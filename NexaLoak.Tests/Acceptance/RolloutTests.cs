using System.Diagnostics;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Tests.Orchestrator.Secrets;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>Changes of the VPN config and the certificate in a fleet whose users are downloading.</summary>
[FaultCampaign]
public sealed class RolloutTests : FleetFixture
{
    [Test]
    public async Task A_bad_certificate_is_refused()
    {
        foreach ((string pem, string refusal) in TestCertificates.Bad)
        {
            await N1.WriteAsync("bad.pem", pem);
            ProgramResult set = await N1.TryAsync("nexaloak secrets set domain-tls --file bad.pem");
            Assert.That(set.ExitCode, Is.EqualTo(1));
            Assert.That(set.ErrorText, Does.Contain(refusal));
        }

        await FirstFleet.AssertServesAsync(World, Subscription, FirstFleet.Servers);
    }

    [Test]
    public async Task An_untrusted_certificate_is_rolled_back()
    {
        string[] before = await SerialsAsync();
        await N1.WriteAsync("own.pem", TestCertificates.Create(TestCertificates.Domain));
        await N1.RunAsync("nexaloak certificate stop");
        await N1.RunAsync("nexaloak secrets set domain-tls --file own.pem");
        Assert.That((await N1.TryAsync("nexaloak vpn rollout --wait")).Text, Does.Contain("Rolled back the new secret domain-tls"));
        await N1.RunAsync("nexaloak vpn rollout cancel");
        await FirstFleet.AssertServesAsync(World, Subscription, FirstFleet.Servers);
        Assert.That(await SerialsAsync(), Is.EqualTo(before));
    }

    [Test]
    public Task A_blackhole_outbound_is_rolled_back() =>
        AssertRolledBackAsync(
            config => config["outbounds"]!.AsArray().Insert(0, new JsonObject { ["tag"] = "block", ["protocol"] = "blackhole" }),
            "(inbound users)"
        );

    [Test]
    public Task Another_port_is_rolled_back() =>
        AssertRolledBackAsync(config => config["inbounds"]![0]!["port"] = 4433, "port 443 (vpn.port) accepts no connection", "--force");

    [Test]
    public async Task A_new_certificate_reaches_every_server()
    {
        string[] before = await SerialsAsync();
        await N1.RunAsync("nexaloak certificate get --agree");
        await N1.RunAsync("nexaloak vpn rollout --wait");
        Assert.That((await SerialsAsync()).Distinct().ToArray(), Has.Length.EqualTo(1).And.None.AnyOf(before));
        await FirstFleet.AssertServesAsync(World, Subscription, FirstFleet.Servers);
    }

    private Task<string[]> SerialsAsync() =>
        Task.WhenAll(
            FirstFleet.Servers.Select(async name =>
            {
                string address = (await World.ServerAsync(name)).Address;
                return await World.RunAsync(
                    "sh",
                    "-c",
                    $"openssl s_client -connect {address}:443 </dev/null | openssl x509 -noout -serial"
                );
            })
        );

    private async Task AssertRolledBackAsync(Action<JsonNode> spoil, string cause, string options = "")
    {
        using VpnClient first = await ConnectAsync("n1"),
            second = await ConnectAsync("n2"),
            third = await ConnectAsync("n3");
        using ProgramRun canary = await first.StartDownloadAsync(),
            other = await second.StartDownloadAsync(),
            another = await third.StartDownloadAsync();
        JsonNode config = JsonNode.Parse(ExampleDocument.Text)!;
        spoil(config);
        await N1.WriteAsync("bad.json", config.ToString());

        var watch = Stopwatch.StartNew();
        await N1.RunAsync($"nexaloak vpn set bad.json {options}");
        await World.WaitForDnsAsync("n2", "n3");
        Assert.That(canary.HasExited, Is.False, "the canary leaves DNS before its engine restarts");
        ProgramResult rollout = await N1.TryAsync("nexaloak vpn rollout --wait");
        await first.LoadPageAsync();
        World.Report($"the canary serves again after {watch.Elapsed.TotalSeconds:0} s:\n{rollout.Text}");

        Assert.That(watch.Elapsed, Is.LessThan(TimeSpan.FromSeconds(60)));
        Assert.That(rollout.ExitCode, Is.EqualTo(1));
        Assert.That(rollout.Text, Does.Contain(cause));
        Assert.That((other.HasExited, another.HasExited), Is.EqualTo((false, false)), "only the canary is affected");
        await N1.WaitForStatusAsync("Rolled back version");
        await N1.RunAsync("nexaloak vpn rollout cancel");
        await FirstFleet.AssertServesAsync(World, Subscription, FirstFleet.Servers);
    }

    private async Task<VpnClient> ConnectAsync(string server) =>
        await VpnClient.SubscribeAsync(World, Subscription, (await World.ServerAsync(server)).Address);
}
