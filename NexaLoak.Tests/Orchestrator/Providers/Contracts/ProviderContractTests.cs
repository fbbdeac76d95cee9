using System.Collections.Immutable;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Chats;
using NexaLoak.Orchestrator.Demo.Emulators.Clouds;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Providers.Chats;
using NexaLoak.Orchestrator.Providers.Chats.Discord;
using NexaLoak.Orchestrator.Providers.Clouds;
using NexaLoak.Orchestrator.Providers.Clouds.DigitalOcean;
using NexaLoak.Orchestrator.Providers.Clouds.Hetzner;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Tests.Orchestrator.Demo.Emulators;
using NexaLoak.Tests.Orchestrator.Provisioning;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Providers.Contracts;

/// <summary>The real clients' requests and the emulators' responses match the services' OpenAPI documents.</summary>
[Parallelizable]
public sealed class ProviderContractTests
{
    [Test]
    public async Task Hetzner()
    {
        OpenApiContract contract = OpenApiContract.Load("hetzner");
        Exchange[] exchanges = await RecordCloudAsync("hetzner", "fsn1", "", http => new HetznerReader(http));

        AssertConforms(
            contract,
            exchanges,
            "GET /server_types",
            "GET /images",
            "GET /pricing",
            "GET /servers",
            "POST /servers",
            "DELETE /servers/{id}",
            "GET /floating_ips",
            "POST /floating_ips",
            "DELETE /floating_ips/{id}",
            "POST /floating_ips/{id}/actions/unassign",
            "GET /actions/{id}"
        );
        AssertRequires(contract, exchanges.First(one => one is { Method: "POST", Target: "/servers" }), "image");
    }

    [Test]
    public async Task DigitalOcean()
    {
        OpenApiContract contract = OpenApiContract.Load("digitalocean");
        Exchange[] exchanges = await RecordCloudAsync("digitalocean", "ams3", "v2/", http => new DigitalOceanReader(http));

        // A shortened document may lack these two operations.
        var optional = new Regex("^/v2/(reserved_ips/[^/]+/actions/|monitoring/metrics/droplet/bandwidth)");
        AssertConforms(
            contract,
            [.. exchanges.Where(one => contract.OperationOf(one) is not null || !optional.IsMatch(one.Target))],
            "GET /v2/sizes",
            "GET /v2/images",
            "GET /v2/droplets",
            "POST /v2/droplets",
            "DELETE /v2/droplets/{droplet_id}",
            "GET /v2/reserved_ips",
            "POST /v2/reserved_ips",
            "DELETE /v2/reserved_ips/{reserved_ip}",
            "POST /v2/reserved_ips/{reserved_ip}/actions"
        );
        AssertRequires(contract, exchanges.First(one => one is { Method: "POST", Target: "/v2/droplets" }), "size");
    }

    [Test]
    public async Task Cloudflare()
    {
        OpenApiContract contract = OpenApiContract.Load("cloudflare");
        await using EmulatorFixture fixture = await EmulatorFixture.StartAsync();
        await using RecordingProxy proxy = await RecordingProxy.StartAsync(fixture.Emulator.ApiBaseAddress);
        using CloudflareClient client = fixture.CreateClient(fixture.Options with { BaseAddress = proxy.Address });
        var settings = new CloudflareSettings(proxy.Address, "example.com", null, "vpn.example.com", TimeSpan.FromMinutes(1), null);
        var domains = new CloudflareServiceDomains(client, settings);

        await UseAsync(domains.Main, "192.0.2.1");
        await UseAsync(domains.Find(settings.Domain), "2001:db8::1");
        await UseAsync(domains.FindProxied("cdn.example.com"), "198.51.100.1");
        var texts = new CloudflareTextRecords(client, settings);
        await texts.SetAsync("_acme-challenge.example.com", "test", ["proof"], default);
        await texts.SetAsync("_acme-challenge.example.com", "test", [], default);

        const string Records = "/zones/{zone_id}/dns_records",
            Record = Records + "/{dns_record_id}";
        AssertConforms(
            contract,
            proxy.Exchanges,
            "GET /zones",
            $"GET {Records}",
            $"POST {Records}",
            $"GET {Record}",
            $"PATCH {Record}",
            $"DELETE {Record}"
        );
        AssertRequires(contract, proxy.Exchanges.First(one => one.Method == "PATCH"), "type");

        static async Task UseAsync(IServiceDomain domain, string address)
        {
            await domain.AssignAsync(address, new RecordOwner("c1", "n1", 1), default);
            await domain.AmendAsync((await domain.ListAsync(default)).Single(), new RecordOwner("c1", "n2", 2), default);
            await domain.UnassignAsync((await domain.ListAsync(default)).Single(), 2, default);
        }
    }

    [Test]
    [CancelAfter(120_000)]
    public async Task Discord(CancellationToken cancellationToken)
    {
        OpenApiContract contract = OpenApiContract.Load("discord");
        await using ChatEmulator emulator = await ChatEmulator.StartAsync(cancellationToken);
        await using RecordingProxy proxy = await RecordingProxy.StartAsync(new Uri(emulator.Address, "discord/"));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        string section = $$"""
            { "api": "{{proxy.Address}}", "token": "{{ChatEmulator.Token}}", "channel": {{ChatEmulator.Channel}},
              "people": [{ "id": {{ChatEmulator.Operator}}, "may": "operate" }] }
            """;
        IChat chat = new DiscordReader(http, new SkippingTimeProvider()).Read(Section(section));

        using var listening = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Assert.ThatAsync(
            () => chat.ListenAsync("", (_, _) => Task.FromResult<ChatAnswer?>(new("reply")), KeepPlaceAsync, listening.Token),
            Throws.InstanceOf<OperationCanceledException>()
        );
        Assert.That(emulator.Replies.Select(reply => reply.Text), Is.EqualTo(["reply"]));

        var self = new NodeDescription("c1", "n1", "vpn.example.com", "example.com", "", "", ImmutableDictionary<NodeId, string>.Empty);
        using var messenger = new Messenger(self, new FleetState(), new SkippingTimeProvider(), NullLogger<Messenger>.Instance);
        var plan = new AlertPlan { Chats = [chat], Webhooks = [new Uri(proxy.Address, "webhooks/1/secret")] };
        string outage = string.Join('\n', Enumerable.Range(1, 500).Select(number => $"Server n{number} has crashed."));
        Assert.That((await messenger.TellAsync(plan, outage, cancellationToken)).Failures, Is.Empty);

        const string Messages = "/channels/{channel_id}/messages";
        AssertConforms(contract, proxy.Exchanges, $"GET {Messages}", $"POST {Messages}", "POST /webhooks/{webhook_id}/{webhook_token}");

        // The bot stores its place at the start, and again after it has replied.
        Task KeepPlaceAsync(string place, CancellationToken stop)
        {
            emulator.WriteToChannel("!status");
            return emulator.Replies.Count > 0 ? listening.CancelAsync() : Task.CompletedTask;
        }
    }

    private static void AssertConforms(OpenApiContract contract, IReadOnlyCollection<Exchange> exchanges, params string[] operations)
    {
        string[] problems = [.. exchanges.SelectMany(contract.Check).Distinct()];
        Assert.That(problems, Is.Empty, string.Join('\n', problems));
        Assert.That(exchanges.Where(one => one.Status < 300).Select(contract.OperationOf).Distinct(), Is.SupersetOf(operations));
    }

    // Guards against a document that was misread as allowing everything.
    private static void AssertRequires(OpenApiContract contract, Exchange exchange, string field)
    {
        JsonObject body = JsonNode.Parse(exchange.Request)!.AsObject();
        body.Remove(field);
        Assert.That(
            contract.Check(exchange with { Request = body.ToJsonString() }),
            Has.Some.Contains("request:").And.Some.Contains(field)
        );
    }

    private static SettingsSection Section(string json)
    {
        ConfigurationSource source = ConfigurationSource.Parse("test", json, "");
        return new SettingsSection(source, source.Root, "$");
    }

    // Makes every call of ICloud, with actions that take time, and provokes each kind of refusal.
    private static async Task<Exchange[]> RecordCloudAsync(
        string vendor,
        string region,
        string prefix,
        Func<HttpClient, ICloudReader> reader
    )
    {
        var datacenter = new Datacenter(new EmptyRoom(), TimeSpan.Zero, TimeProvider.System);
        await using CloudEmulator emulator = await CloudEmulator.StartAsync(datacenter, TimeProvider.System, default);
        await using RecordingProxy proxy = await RecordingProxy.StartAsync(new Uri(emulator.ApiOf(vendor), prefix.Length > 0 ? ".." : "."));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        string entry = $$"""{ "{{vendor}}": "{{emulator.Token}}", "regions": ["{{region}}"], "api": "{{proxy.Address}}{{prefix}}" }""";
        ICloud cloud = reader(http).Read(new CloudSite("one", "c1", ImmutableDictionary<string, string>.Empty), Section(entry));
        var order = new ServerOrder("a1", "one-1", region, "#cloud-config\n{}");
        emulator.Addresses.AssignTime = emulator.Actions.Duration;

        await cloud.CheckAccessAsync(default);
        await cloud.GetOffersAsync(region, default);
        await cloud.CreateAsync(order, default);
        RentedServer server = (await cloud.ListAsync(default)).Single();
        await cloud.GetTrafficAsync(server, default);
        await cloud.AddAddressAsync(server, [server.Address], default);
        await cloud.DeleteAddressAsync((await cloud.ListAddressesAsync(default)).Single(), default);
        await cloud.DeleteAsync(server, default);
        Assert.That(datacenter.Machines, Is.Empty);
        Assert.That(emulator.Addresses.Of(vendor), Is.Empty);

        datacenter.Quota = 0;
        await AssertRefusedAsync(CloudFailure.Quota);
        datacenter.SoldOut = [$"{vendor}/{region}"];
        await AssertRefusedAsync(CloudFailure.SoldOut);
        datacenter.SoldOut = [];
        emulator.Tokens.Set(emulator.Token, new TokenRights { IsReadOnly = true });
        await AssertRefusedAsync(CloudFailure.Unauthorized);
        emulator.Tokens.Revoke(emulator.Token);
        await AssertRefusedAsync(CloudFailure.Unauthorized);
        emulator.RateLimitOf(vendor).Exhaust(TimeSpan.FromHours(1));
        await AssertRefusedAsync(CloudFailure.Busy);
        return [.. proxy.Exchanges];

        Task AssertRefusedAsync(CloudFailure failure) =>
            Assert.ThatAsync(
                () => cloud.CreateAsync(order, default),
                Throws.TypeOf<CloudException>().With.Property("Failure").EqualTo(failure)
            );
    }
}
