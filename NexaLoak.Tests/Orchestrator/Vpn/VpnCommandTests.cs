using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>A node that runs V2Ray by a document of the fleet.</summary>
[Parallelizable]
[Slow]
internal sealed class VpnCommandTests : VpnNodeTests
{
    [Test]
    [Long]
    public async Task A_document_that_was_set_is_what_the_service_runs_by()
    {
        using ProgramRun node = await ServeAsync();
        string file = Write(V2Ray.Document());

        ProgramResult none = await RunAsync("vpn", "show");
        ProgramResult dry = await RunAsync("vpn", "set", file, "--dry-run");
        ProgramResult set = await SetAsync(file);
        await Eventually.HoldsAsync(IsServingAsync, "V2Ray listens");
        ProgramResult again = await RunAsync("vpn", "set", file);
        ProgramResult shown = await RunAsync("vpn", "show", "--operator");
        ProgramResult merged = await RunAsync("vpn", "show");

        Assert.Multiple(() =>
        {
            Assert.That(none.Errors, Has.One.Contains("The fleet has no VPN config yet."));
            Assert.That(dry.Output, Has.One.Contains("nothing was changed"));
            Assert.That(set.Output, Has.One.StartsWith("Version 1 of the VPN config is now active. V2Ray 4"));
            Assert.That(again.Output, Has.One.Contains("already has this VPN config, as version 1"));
            Assert.That(string.Join('\n', shown.Output), Is.EqualTo(File.ReadAllText(file)));
            Assert.That((int?)JsonNode.Parse(string.Concat(merged.Output))!["inbounds"]![0]!["port"], Is.EqualTo(Port));
        });
        Assert.That(await node.TerminateAsync(), Is.Zero);
        Assert.That(await IsServingAsync(), Is.False, "the service has ended with the node");
    }

    [Test]
    [Long]
    public async Task A_document_that_the_engine_refuses_changes_nothing()
    {
        using ProgramRun node = await ServeAsync();
        JsonObject document = V2Ray.Document();
        document["inbounds"]![0]!["protocol"] = "vles";

        ProgramResult set = await RunAsync("vpn", "set", Write(document));

        Assert.That(set.ExitCode, Is.EqualTo(1));
        Assert.That(set.Errors, Has.One.StartsWith("nexaloak: V2Ray 4").And.One.Contains("vles"));
        Assert.That((await RunAsync("vpn", "show")).Errors, Has.One.Contains("no VPN config yet"));
    }

    [Test]
    [Long]
    public async Task A_document_that_the_service_can_not_start_by_gives_way_to_the_last()
    {
        using ProgramRun node = await ServeAsync();
        JsonObject document = V2Ray.Document();
        await SetAsync(Write(document));
        await Eventually.HoldsAsync(IsServingAsync, "V2Ray listens");

        document["inbounds"]![0]!["listen"] = "203.0.113.77";
        await SetAsync(Write(document));

        await Eventually.Holds(
            () => node.Output.Any(line => line.Contains("Failed to apply version 2", StringComparison.Ordinal)
                && line.Contains("203.0.113.77", StringComparison.Ordinal)), "the node says why");
        await Eventually.HoldsAsync(IsServingAsync, "V2Ray listens as before");
        ProgramResult shown = await RunAsync("vpn", "show");
        Assert.That(shown.Output, Has.None.Contains("203.0.113.77").And.Some.Contains("users"));
        Assert.That(shown.Errors, Has.One.StartsWith("nexaloak: Version 2 of the VPN config is not in use on n1: "));
    }

    [Test]
    [Long]
    public async Task A_document_with_another_port_is_rolled_back_and_can_be_forced()
    {
        using ProgramRun node = await ServeAsync();
        JsonObject document = V2Ray.Document();
        await SetAsync(Write(document));
        using var client = new StatusClient(Eventually.Limit);
        await Eventually.HoldsAsync(
            async () => (await client.GetAsync(Files.Api, CancellationToken.None)).Servers is [{ DocumentVersion: 1 }],
            "it is in use");

        document["inbounds"]![0]!["port"] = Alone.FreePort();
        Assert.That((await SetAsync(Write(document))).Output, Has.One.StartsWith("Rolling out version 2"));
        ProgramResult rollout = await RunAsync("vpn", "rollout", "--wait");
        Assert.That(rollout.ExitCode, Is.EqualTo(1));
        Assert.That(rollout.Output[^1], Does.StartWith("Rolled back version 2").And.Contain("(vpn.port) accepts no connection"));
        await Eventually.HoldsAsync(IsServingAsync, "V2Ray listens as before");

        (await ProgramRun.RunAsync("vpn", "rollout", "force", "--config", Files.Config)).Require();
        await Eventually.Holds(() =>
            node.Output.Count(line => line.Contains("Applied version 2", StringComparison.Ordinal)) == 2, "it is forced");
    }

    [Test]
    [Long]
    public async Task A_service_that_dies_is_started_again_and_one_whose_node_is_killed_ends_with_it()
    {
        using ProgramRun node = await ServeAsync();
        await SetAsync(Write(V2Ray.Document()));
        await Eventually.HoldsAsync(IsServingAsync, "V2Ray listens");

        int first = ServicePid();
        await ProgramRun.SignalAsync(first, "KILL");
        await Eventually.HoldsAsync(async () => ServicePid() != first && await IsServingAsync(), "another V2Ray listens");
        await ProgramRun.SignalAsync(node.Pid, "KILL");
        await Eventually.Holds(() => ServicePid() == 0, "V2Ray has ended with its node");

        // A server whose fleet has no leader serves as before.
        Files.Edit(root => root["members"]!.AsArray().Add(new JsonObject { ["name"] = "n2", ["id"] = 2, ["raft"] = "127.0.0.2:1" }));
        using ProgramRun alone = Files.Serve();
        await Eventually.HoldsAsync(IsServingAsync, "V2Ray listens by what it ran by last");
    }

    [Test]
    [UnsupportedOSPlatform("windows")]
    [Long]
    public async Task A_service_that_outlives_its_node_ends_before_the_next_one_starts()
    {
        // The kernel does the same for a program with capabilities whose node is not root.
        using var program = new Script($"exec setpriv --pdeathsig clear -- {V2Ray.Program} \"$@\"");
        Files.Edit(root => root["vpn"]!["program"] = program.Program);
        using ProgramRun killed = await ServeAsync();
        await SetAsync(Write(V2Ray.Document()));
        await Eventually.HoldsAsync(IsServingAsync, "V2Ray listens");
        int left = ServicePid();
        await ProgramRun.SignalAsync(killed.Pid, "KILL");
        await killed.WaitAsync();
        Assert.That(ServicePid(), Is.EqualTo(left));

        using ProgramRun next = await ServeAsync();
        await Eventually.Holds(() => CommandLine($"/proc/{left}").Length == 0 && ServicePid() != 0, "another V2Ray runs, and only that");
        Assert.That(await next.TerminateAsync(), Is.Zero);
    }
}
