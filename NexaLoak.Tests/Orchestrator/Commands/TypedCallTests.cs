using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Tests.Orchestrator.Providers.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Commands;

/// <summary>Commands act on a node's data, not on its wording, and work with newer and older nodes.</summary>
[Platform("Linux")]
[Parallelizable]
internal sealed class TypedCallTests
{
    [Test]
    public async Task Each_field_goes_to_the_path_the_query_or_the_body()
    {
        using HttpRequestMessage list = OperationMessages.CreateRequest(UserOperations.List, new ListUsersRequest(Search: "a&b"), false);
        using HttpRequestMessage renew = OperationMessages.CreateRequest(UserOperations.Renew, new RenewUserRequest("a/b?", 3), true);

        Assert.That($"{list.Method} {list.RequestUri}", Is.EqualTo("GET /api/v2/users?search=a%26b"));
        Assert.That($"{renew.Method} {renew.RequestUri}", Is.EqualTo("POST /api/v2/users/a%2Fb%3F/rotate-links?dryRun=true"));
        Assert.That(await renew.Content!.ReadAsStringAsync(), Is.EqualTo("""{"graceDays":3}"""));
    }

    [Test]
    public async Task A_rollback_fails_the_wait_whatever_the_node_calls_it()
    {
        const string Rollout = """{"change":null,"progress":null,"rolledBack":"version 2","cause":"It fails","laterField":1}""";

        ProgramResult result = await RunAsync(v1: "Reverted version 2.", v2: Rollout, "vpn", "rollout", "--wait");

        Assert.That(result.Output, Has.One.EqualTo("Rolled back version 2. It fails."), string.Concat(result.Errors));
        Assert.That(result.ExitCode, Is.EqualTo(1));
    }

    [Test]
    public async Task A_usage_error_does_not_look_like_a_rollback() =>
        Assert.That((await RunAsync(v1: "", v2: null, "vpn", "rollout", "--wait", "--json")).ExitCode, Is.EqualTo(2));

    [Test]
    public async Task A_node_without_v2_gives_QR_codes_of_the_links_only()
    {
        const string Text = "ben: on (paid, https://t.me/ben)\nvless://id@vpn.example.com:443";

        ProgramResult shown = await RunAsync(Text, v2: null, "users", "show", "ben", "--qr");
        ProgramResult added = await RunAsync("""{"message":"vless://id@vpn.example.com:443"}""", v2: null, "users", "add", "ben", "--qr");

        Assert.That(shown.Output, Has.Some.Contains("▄"), string.Concat(shown.Errors));
        Assert.That(shown.Output.Skip(1), Is.EqualTo(added.Output));
    }

    private static async Task<ProgramResult> RunAsync(string v1, string? v2, params string[] arguments)
    {
        await using var node = new CannedServer(request =>
            (request.Contains("/api/v2/", StringComparison.Ordinal) ? v2 : v1) is { } body
                ? $"HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n{body}"
                : "HTTP/1.1 404 Not Found\r\nConnection: close\r\n\r\n"
        );
        using ProgramRun run = ProgramRun.StartCommand([
            $"NEXALOAK_API={node.BaseAddress}",
            "NEXALOAK_TOKEN=any",
            .. ProgramRun.Nexaloak,
            .. arguments,
        ]);
        return await run.WaitAsync(Eventually.Limit);
    }
}
