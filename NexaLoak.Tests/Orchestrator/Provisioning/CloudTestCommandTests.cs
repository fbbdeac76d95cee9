using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>The command line's part of <c>clouds test</c>: the price, the consent, Ctrl-C and the exit code.</summary>
[Long]
public sealed class CloudTestCommandTests
{
    private const string Config = """
        {
          "limits": { "servers": 2, "monthly": { "CHF": 50 } },
          "clouds": [{ "name": "a", "exec": "cloud.sh", "regions": ["x"], "monthly": 5, "currency": "CHF" }]
        }
        """;

    // The new server is never listed, so the test waits for its address.
    private const string Script = """
        cat >/dev/null
        if [ "$1" = create ]; then echo '{"servers":[{"id":"m1"}]}'; else echo '{"servers":[]}'; fi
        """;

    [Test]
    public async Task It_needs_consent_and_cancels_the_test_on_Ctrl_C()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        using var node = new OperatorClient(fleet.Files.Data);
        await node.PostAsync(
            "clouds",
            new DocumentBundle(Config, new Dictionary<string, string> { ["cloud.sh"] = Script }).ToString(),
            default
        );
        await Eventually.Holds(() => fleet.State.Machines.Limits is not null, "the limits are known");
        string[] test = ["clouds", "test", "a", "--config", Path.Combine(fleet.Files.Fleet, "n1", FleetFolder.ConfigurationFile)];

        ProgramResult unconfirmed = await ProgramRun.RunAsync(test);
        Assert.That(unconfirmed.ExitCode, Is.Not.Zero);
        Assert.That(unconfirmed.Output, Has.Some.Contains("a/x for 5.00 CHF a month"));
        Assert.That(unconfirmed.Errors, Has.Some.Contains("Add --yes"));
        Assert.That(fleet.State.Machines.Machines, Is.Empty);

        using ProgramRun run = ProgramRun.Start([.. test, "--yes"]);
        await Eventually.Holds(() => run.Output.Any(line => line.Contains("created by", StringComparison.Ordinal)), "the server exists");
        await ProgramRun.SignalAsync(run.Pid, "INT");
        await Eventually.Holds(() => Server() is { Stage: >= MachineStage.Deleting }, "the test is cancelled");
        Assert.That(Server().Failure, Is.EqualTo("an operator cancelled it"));

        // Stands in for the leader, which waits 15 seconds before it trusts an empty list.
        var gone = new StepMachine
        {
            Id = Server().Id,
            From = MachineStage.Deleting,
            To = MachineStage.Gone,
        };
        await fleet.Node.Services.GetRequiredService<FleetProposer>().ForwardAsync(new Command { StepMachine = gone }, default);
        ProgramResult cancelled = await run.WaitAsync(TimeSpan.FromMinutes(2));
        Assert.That(cancelled.ExitCode, Is.Not.Zero);
        Assert.That(cancelled.Output, Has.Some.EndsWith("a-1.test: deleted"));
        Assert.That(cancelled.Errors, Has.Some.Contains("The test of a failed: an operator cancelled it"));

        Machine Server() => fleet.State.Machines.Machines.Values.Single();
    }
}
