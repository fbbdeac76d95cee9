using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Rollouts;

/// <summary><c>vpn rollout --wait</c> against a node that loses its leader during a rollout of version 2.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
[Slow]
public sealed class RolloutWaitTests
{
    [TestCase("2", 0, "Rolled out version 2.")]
    [TestCase("1", 1, "The rollout of version 2 was cancelled.")]
    public async Task Only_a_change_that_became_stable_is_a_success(string stable, int exitCode, string outcome)
    {
        Queue<string> responses = new([
            Response("\"version 2\"", "1", "false"),
            Response("null", "1", "true"),
            Response("null", stable, "false"),
        ]);
        int port = Alone.FreePort();
        await using WebApplication node = StubServer.Build(port);
        node.Run(context => context.Response.WriteAsync(responses.Dequeue()));
        await node.StartAsync();

        ProgramResult result = await ProgramRun.RunCommandAsync([
            "env",
            $"NEXALOAK_API=http://127.0.0.1:{port}",
            "NEXALOAK_TOKEN=t",
            .. ProgramRun.Nexaloak,
            "vpn",
            "rollout",
            "--wait",
        ]);

        Assert.That(result.Output, Has.One.Contains("no leader").And.One.EqualTo(outcome), result.ToString());
        Assert.That(result.ExitCode, Is.EqualTo(exitCode));

        static string Response(string change, string revision, string isStale) =>
            $$"""
                {
                  "change": {{change}}, "progress": null, "rolledBack": null, "cause": null,
                  "stableRevision": "{{revision}}", "stale": {{isStale}}
                }
                """;
    }
}
