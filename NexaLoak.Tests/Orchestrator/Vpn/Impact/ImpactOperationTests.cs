using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Monitoring.Reporting;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Api;
using NexaLoak.Tests.Orchestrator.Vpn.Keys;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Impact;

/// <summary>What the API says about users who lose access, and about servers that it does not reach.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
[Slow]
public sealed class ImpactOperationTests
{
    private const string Refused = "409 conflict";

    [Test]
    public async Task No_operation_locks_out_every_user_unless_it_is_forced()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        ApiClient api = fleet.Connect();
        string good = KeyLog.Template().Replace("${user}", "${user:premium}", StringComparison.Ordinal);
        string typo = good.Replace("premium", "premuim", StringComparison.Ordinal);
        Assert.That((await api.V2Async("POST", "vpn/rollback")).Body, Does.Contain("no earlier VPN config"));
        await RequireAsync("PUT", "vpn/template", new JsonObject { ["content"] = good });
        await RequireAsync("POST", "users", JsonNode.Parse("""{ "name": "anna", "groups": ["premium"] }""")!);

        (string Method, string Path, JsonNode Body)[] changes =
        [
            ("PUT", "vpn/template", new JsonObject { ["content"] = typo }),
            ("POST", "vpn/key/rotate", new JsonObject()),
            ("PUT", "vpn/key", new JsonObject { ["privateKey"] = RealityKeyTests.Private }),
            ("PATCH", "users/anna", JsonNode.Parse("""{ "groups": ["premuim"] }""")!),
            ("POST", "user-changes", JsonNode.Parse("""{ "action": "edit", "names": ["anna"], "groups": [] }""")!),
        ];
        foreach ((string method, string path, JsonNode body) in changes)
        {
            Assert.That((int?)(await RequireAsync(method, $"{path}?dryRun=true", body))["impact"]?["loseAccess"], Is.EqualTo(1), path);
            Assert.That((await api.V2Async(method, path, body.ToJsonString())).Outcome, Is.EqualTo(Refused), path);
        }

        ApiReply refusal = await api.SendAsync("POST", "api/v1/vpn", Encoding.UTF8.GetBytes(typo));
        Assert.That(refusal.Body, Does.Contain("1 will lose all access").And.Contain("premuim").And.Contain("--force"));
        Assert.That(fleet.State.Vpn.Text, Is.EqualTo(good));

        await api.SendAsync("POST", "api/v1/vpn?force=true", Encoding.UTF8.GetBytes(typo));
        Assert.That(fleet.State.Vpn.Text, Is.EqualTo(typo));
        Assert.That((await api.SendAsync("GET", "api/v1/users/one?name=anna")).Body, Does.Contain("No inbound accepts users in premium"));
        Assert.That(await RunAsync("users", "list"), Does.Contain("no link"));

        await RunAsync("vpn", "rollback");
        Assert.That(fleet.State.Vpn.Text, Is.EqualTo(good));
        Assert.That(await RunAsync("users", "list"), Does.Contain("anna").And.Not.Contain("no link"));
        Assert.That((await api.SendAsync("POST", "api/v1/vpn/rollout/cancel")).Body, Does.Contain("version 3").And.Contain("not undone"));
        Assert.That((await api.V2Async("POST", "vpn/rollback")).Outcome, Is.EqualTo(Refused));

        var renewal = new JsonObject { ["graceDays"] = 3 };
        Assert.That((await api.SendAsync("POST", "api/v1/users/renew?name=anna&days=366")).Body, Does.Contain("0 to 365"));
        Assert.That((await RequireAsync("POST", "users/anna/rotate-links", renewal))["impact"], Is.Null);
        ProgramResult second = await ProgramRun.RunAsync(
            "users",
            "renew",
            "anna",
            "--days",
            "3d",
            "--dry-run",
            "--config",
            fleet.Files.Config
        );
        Assert.That(second.Require(), Does.Contain("before the last rotation stop working"));
        Assert.That((int?)(await RequireAsync("POST", "users/anna/rotate-links", renewal))["impact"]?["atRisk"], Is.EqualTo(1));

        Assert.That((await api.SendAsync("POST", "api/v1/bans/n1/confirm")).Body, Does.Contain("stays published"));

        async Task<string> RunAsync(params string[] words) =>
            (await ProgramRun.RunAsync([.. words, "--config", fleet.Files.Config])).Require();

        async Task<JsonNode> RequireAsync(string method, string path, JsonNode body)
        {
            ApiReply reply = await api.V2Async(method, path, body.ToJsonString());
            Assert.That(reply.Status, Is.LessThan(300), $"{path}: {reply}");
            return reply.Json;
        }
    }

    [Test]
    [Long]
    public async Task Forcing_a_rollout_reports_its_impact()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        ApiClient api = fleet.Connect();
        await api.SendAsync("POST", "api/v1/vpn", Encoding.UTF8.GetBytes(KeyLog.Template()));
        await api.V2Async("POST", "users", """{ "name": "anna" }""");

        // This node runs no engine. While it claims to, changes wait for a rollout.
        await fleet.Node.Services.GetRequiredService<DocumentAnnouncer>().StopAsync(CancellationToken.None);
        FleetProposer proposer = fleet.Node.Services.GetRequiredService<FleetProposer>();
        await proposer.ForwardAsync(new Command { ReportDocument = new ReportDocument { Version = 1 } }, CancellationToken.None);
        await api.V2Async("POST", "vpn/key/rotate", """{ "force": true }""");
        await Eventually.Holds(() => !fleet.State.VpnRollout.Steps.IsEmpty, "the rollout begins");
        foreach (VpnStepPhase phase in (VpnStepPhase[])[VpnStepPhase.Testing, VpnStepPhase.Failed])
        {
            Assert.That((int?)(await api.V2Async("POST", "vpn/rollout/force?dryRun=true")).Json["impact"]?["loseAccess"], Is.EqualTo(1));
            var step = new ReportVpnStep { Number = fleet.State.VpnRollout.Number, Phase = phase };
            await proposer.ForwardAsync(new Command { ReportVpnStep = step }, CancellationToken.None);
        }

        await Eventually.Holds(() => fleet.State.VpnRollout.Rollback is not null, "the key is rolled back");
        foreach (string option in (string[])["--dry-run", "--yes"])
        {
            ProgramResult forced = await ProgramRun.RunAsync("vpn", "rollout", "force", option, "--config", fleet.Files.Config);
            Assert.That(forced.Require(), Does.Contain("1 will lose all access").And.Not.Contain("--force"));
        }

        Assert.That(fleet.State.VpnRollout.Rollback, Is.Null);
    }

    [Test]
    [Long]
    public async Task No_command_reports_success_for_a_server_that_is_down()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters: 3);
        await fleet.StopNodeAsync(2);
        await Eventually.Holds(() => fleet.State.Nodes["n3"].Control is ControlState.Unreachable, "the fleet misses n3");
        ApiClient api = fleet.Connect();

        foreach (string verb in (string[])["restart", "start", "stop"])
        {
            ApiReply reply = await api.V2Async("POST", $"servers/n3/service/{verb}");
            Assert.That(reply.ToString(), Does.StartWith($"{ApiError.Unavailable.Status}").And.Contain("cannot reach n3"));
        }

        Assert.That(fleet.State.Services["n3"].IsStopped, "the stop applies when n3 is back");
        Assert.That((await api.SendAsync("POST", "api/v1/vpn/rollout/cancel")).Body, Does.Contain("cannot reach").And.Contain("n3"));
        Assert.That((await api.V2Async("POST", "users", """{ "name": "anna" }""")).Status, Is.LessThan(300));
        Assert.That((await api.SendAsync("POST", "api/v1/users/renew?name=anna&days=0")).Body, Does.Contain("cannot reach n3"));
        Assert.That((await api.V2Async("GET", "vpn/rollout")).Json["unreachedServers"]!.ToJsonString(), Does.Contain("n3"));
    }
}
