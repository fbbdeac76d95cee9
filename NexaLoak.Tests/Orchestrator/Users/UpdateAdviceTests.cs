using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

[Platform("Linux")]
[Slow]
public sealed class UpdateAdviceTests
{
    [Test]
    public async Task An_offline_user_is_asked_to_update_only_after_the_links_have_changed()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        await SetAsync(port: 8443, blocked: "a.example");
        await fleet.Connect().V2Async("POST", "users", """{ "name": "anna" }""");
        ulong anna = fleet.State.Users.Users["anna"].Number;
        fleet.Node.Services.GetRequiredService<PendingFetches>().Add(anna, "Happ/3.9.0", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        await Eventually.Holds(() => fleet.State.Traffic.Users.GetValueOrDefault(anna)?.FetchedUnixMs > 0, "the fetch is known");

        await SetAsync(port: 8443, blocked: "b.example");
        await SetAsync(port: 8443, blocked: "c.example");
        Assert.That(await ProblemsAsync(), Does.Not.Contain("user_app_outdated"));

        await SetAsync(port: 9443, blocked: "c.example");
        await SetAsync(port: 9443, blocked: "d.example");
        Assert.That(await ProblemsAsync(), Does.Contain("user_app_outdated"));

        async Task<string> ProblemsAsync() => $"{(await fleet.Connect().V2Async("GET", "users/anna")).Json["connectionProblems"]}";

        async Task SetAsync(int port, string blocked)
        {
            string config = $$"""
                { "inbounds": [{ "port": {{port}}, "protocol": "vmess", "settings": { "clients": [{ "id": "${user}" }] } }],
                  "outbounds": [{ "protocol": "freedom" }, { "tag": "block", "protocol": "blackhole" }],
                  "routing": { "rules": [{ "type": "field", "domain": ["{{blocked}}"], "outboundTag": "block" }] } }
                """;
            var request = new JsonObject { ["content"] = config, ["force"] = true };
            ApiReply reply = await fleet.Connect().V2Async("PUT", "vpn/template", request.ToJsonString());
            Assert.That(reply.Status, Is.EqualTo(200), reply.Body);
            await Eventually.Holds(() => fleet.State.Vpn.Text == config, "the config is stable");
        }
    }
}
