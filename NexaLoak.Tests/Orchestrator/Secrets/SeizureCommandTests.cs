using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Secrets;

/// <summary>The operator's commands after a seizure, on real voters.</summary>
[Platform("Linux")]
[Slow]
internal sealed class SeizureCommandTests
{
    [Test]
    [Long]
    public async Task The_token_from_the_files_and_the_users_are_named_until_they_are_replaced()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters: 3);
        ApiClient api = fleet.Connect();
        await SendAsync("POST", "users", """{ "name": "anna" }""");
        await SendAsync("DELETE", "servers/n3?seized=true");
        await Eventually.Holds(() => !fleet.State.Nodes.ContainsKey("n3"), "n3 has left");
        await fleet.StopNodeAsync(2);
        await SendAsync("POST", "users", """{ "name": "later" }""");
        await Eventually.Holds(() => fleet.State.Secrets.Secrets.ContainsKey("cloudflare"), "the token from the files is a secret");
        await SendAsync("PUT", "secrets/cloudflare", $$"""{ "value": "{{fleet.Cloudflare.Token}}" }""");
        string status = (await api.SendAsync("GET", "api/v1/status")).Body;
        Assert.That(status, Does.Contain("n3 had access to cloudflare").And.Contain("bulk rotate-links --exposed"));

        FleetUser anna = fleet.State.Users.Users["anna"];
        string preview = await RunAsync("users", "bulk", "renew", "--exposed", "--days", "1w", "--dry-run");
        Assert.That(preview, Does.StartWith("1 user would be renewed: anna.\nGrace period: 7 days."));
        Assert.That(preview, Does.Contain("Anyone who has stolen an old URL").And.Contain("The alternative: Without a grace period"));
        Assert.That(preview, Does.Contain("unless the REALITY key is rotated"));
        Assert.That(fleet.State.Users.Users["anna"], Is.EqualTo(anna));

        await RunAsync("users", "bulk", "renew", "--exposed", "--days", "7", "--yes");
        Assert.That(fleet.State.Users.Users["anna"], Has.Property("LastId").EqualTo(anna.Id).And.Property("LastToken").EqualTo(anna.Token));
        Assert.That(await RenewAsync(days: 7), Is.Zero, "a second grace period would end the first");
        Assert.That(await RenewAsync(days: 0), Is.EqualTo(1));
        Assert.That(fleet.State.Users.OwnersOf(anna.Token).Concat(ExposedUsers.Of(fleet.State).Current), Is.Empty);

        ApiReply withoutDays = await api.V2Async("POST", "user-changes", """{ "action": "renew", "names": ["anna"] }""");
        Assert.That(withoutDays.Body, Does.Contain("must be 0 to 365"));

        async Task<int> RenewAsync(int days)
        {
            string body = $$"""{ "action": "renew", "names": ["anna", "later"], "exposed": true, "graceDays": {{days}} }""";
            return (int)(await SendAsync("POST", "user-changes", body)).Json["changed"]!;
        }

        async Task<ApiReply> SendAsync(string method, string path, string? body = null)
        {
            ApiReply reply = await api.V2Async(method, path, body);
            Assert.That(reply.Outcome, Does.StartWith("2"), reply.Body);
            return reply;
        }

        async Task<string> RunAsync(params string[] arguments)
        {
            ProgramResult result = await ProgramRun.RunAsync([.. arguments, "--config", Path.Combine(fleet.Files.Fleet, "n1")]);
            result.Require();
            return string.Join('\n', result.Output);
        }
    }
}
