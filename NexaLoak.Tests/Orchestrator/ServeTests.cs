using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>A node that runs, and what it tells of itself.</summary>
[Parallelizable]
[Slow]
public sealed class ServeTests
{
    [Test]
    [Long]
    public async Task A_node_tells_its_status_over_HTTP_and_to_the_status_command()
    {
        await using CloudflareEmulator cloud = await CloudflareEmulator.StartAsync(
            new() { ZoneName = "example.com" }, CancellationToken.None);
        using var vpn = new TcpListener(IPAddress.Loopback, 0);
        vpn.Start();
        using var files = new FleetFiles(plan => Alone.Reaching(cloud, plan) with { VpnPort = ((IPEndPoint)vpn.LocalEndpoint).Port });
        using ProgramRun run = ProgramRun.Start("serve", "--config", files.Config, "--log-format", "json");
        using var http = new HttpClient { BaseAddress = files.Api };
        await files.WaitForLeaderAsync();
        await Eventually.Holds(() => cloud.Records.Any(record => record.Content == "127.0.0.1"), "the node's address is in the domain");
        await Eventually.HoldsAsync(
            async () => (await http.GetStringAsync("api/v1/incidents")).Contains("\"assigned\"", StringComparison.Ordinal),
            "its outcome is recorded");

        JsonElement nodes = JsonElement.Parse(await http.GetStringAsync("api/v1/nodes"));
        JsonElement status = default;
        await Eventually.HoldsAsync(
            async () =>
            {
                ProgramResult json = await ProgramRun.RunAsync("status", "--api", files.Api.ToString(), "--json");
                status = JsonElement.Parse(json.Text);
                return status.GetProperty("commitIndex").GetUInt64() == status.GetProperty("appliedIndex").GetUInt64();
            },
            "every committed entry is applied");
        ProgramResult table = await ProgramRun.RunAsync("status", "--verbose", "--config", files.Config);

        Assert.Multiple(async () =>
        {
            Assert.That(nodes.EnumerateArray().Single().GetProperty("condition").GetString(), Is.EqualTo("healthy"));
            Assert.That(status.GetProperty("role").GetString(), Is.EqualTo("leader"));
            Assert.That(status.GetProperty("leader").GetString(), Is.EqualTo("n1"));
            Assert.That(
                status.GetProperty("commitIndex").GetUInt64(), Is.EqualTo(status.GetProperty("appliedIndex").GetUInt64()).And.Positive);
            Assert.That(status.GetProperty("state").GetProperty("hash").GetString(), Has.Length.EqualTo(64));
            Assert.That(status.GetProperty("domain").GetProperty("addresses")[0].GetString(), Is.EqualTo("127.0.0.1"));
            Assert.That(status.GetProperty("operations")[0].GetProperty("state").GetString(), Is.EqualTo("done"));
            Assert.That(table.ExitCode, Is.Zero);
            Assert.That(table.Text, Does.Contain("n1 of cluster c1: leader").And.Contain("healthy"));
            Assert.That(await http.GetStringAsync("healthz"), Is.EqualTo("ok"));
            Assert.That(await http.GetStringAsync("readyz"), Is.EqualTo("ready"));
            using HttpResponseMessage write = await http.PostAsync(new Uri("api/v1/status", UriKind.Relative), null);
            Assert.That(write.StatusCode, Is.EqualTo(HttpStatusCode.MethodNotAllowed));
        });
        Assert.That(await run.TerminateAsync(), Is.Zero);
        Assert.That(run.Output, Is.Not.Empty);
        Assert.That(run.Output.Select(line => JsonElement.Parse(line).ValueKind), Is.All.EqualTo(JsonValueKind.Object));
        Assert.That(run.Text, Does.Not.Contain(cloud.Token));
        Assert.That(run.Errors, Is.Empty);
    }

    [Test]
    [Long]
    public async Task A_node_that_has_given_up_its_log_remembers_the_fleet_after_a_restart()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);
        files.Edit(root => root["raft"] = new JsonObject { ["snapshotEntries"] = 1 });
        using var http = new HttpClient { BaseAddress = files.Api };
        string incidents;
        using (ProgramRun run = files.Serve())
        {
            await files.WaitForLeaderAsync();
            await Eventually.HoldsAsync(() => HasGivenUpAsync(http), "its log begins behind what it registered with");
            incidents = await http.GetStringAsync("api/v1/incidents");
            Assert.That(await run.TerminateAsync(), Is.Zero);
        }

        using ProgramRun again = files.Serve();
        await files.WaitForLeaderAsync();

        Assert.That(incidents, Does.Contain("registered"));
        Assert.That(await http.GetStringAsync("api/v1/incidents"), Does.StartWith(incidents.TrimEnd(']')));
        Assert.That(await again.TerminateAsync(), Is.Zero);
    }

    [Test]
    [Long]
    public async Task A_node_with_a_damaged_log_names_the_way_back_for_an_only_voter()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);
        using (ProgramRun run = files.Serve())
        {
            await files.WaitForLeaderAsync();
            Assert.That(await run.TerminateAsync(), Is.Zero);
        }

        await using (FileStream log = File.OpenWrite(Path.Combine(files.Data, "raft", "log.0")))
        {
            await log.WriteAsync(Enumerable.Repeat((byte)0x55, 600).ToArray());
        }

        ProgramResult result = await ProgramRun.RunAsync("serve", "--config", files.Config);

        Assert.That(result.ExitCode, Is.EqualTo(1));
        Assert.That(result.ErrorText, Does.Contain("damaged").And.Contain("--restore").And.Not.Contain("restore the directory"));
    }

    private static async Task<bool> HasGivenUpAsync(HttpClient http)
    {
        JsonElement status = JsonElement.Parse(await http.GetStringAsync("api/v1/status"));
        ulong first = status.GetProperty("baseIndex").GetUInt64();
        return first > 3 && status.GetProperty("snapshotIndex").GetUInt64() >= first;
    }

    [Test]
    public async Task Status_says_when_no_node_answers()
    {
        ProgramResult result = await ProgramRun.RunAsync("status", "--api", $"127.0.0.1:{Alone.FreePort()}");

        Assert.That(result.ExitCode, Is.EqualTo(1));
        Assert.That(result.Errors, Has.Count.EqualTo(1));
        Assert.That(result.Errors[0], Does.StartWith("nexaloak: http://127.0.0.1:").And.Contain("cannot be reached"));
        Assert.That(result.Errors[0], Does.EndWith("Run 'nexaloak doctor' there."));
    }

    [Test]
    public async Task Status_without_arguments_says_where_it_looked()
    {
        ProgramResult result = await ProgramRun.RunAsync("status");

        Assert.That(result.ExitCode, Is.EqualTo(1));
        Assert.That(result.Errors.Single(), Does.Contain($"{Path.GetFullPath("nexaloak.json")} or /etc/nexaloak/nexaloak.json").And.Contain("--config"));
    }

    [TestCase("status", "--api", "ftp://127.0.0.1")]
    [TestCase("status", "--api", "http://127.0.0.1", "--config", "x")]
    [TestCase("demo", "--nodes", "2")]
    [TestCase("demo", "--nodes", "many")]
    [TestCase("demo", "--scenario", "flood")]
    [TestCase("demo", "--scenario", "flood", "--once")]
    [TestCase("demo", "--once")]
    [TestCase("dmeo")]
    public async Task A_wrong_command_line_is_one_line(params string[] arguments)
    {
        ProgramResult result = await ProgramRun.RunAsync(arguments);

        Assert.That(result.ExitCode, Is.EqualTo(2));
        Assert.That(result.Errors, Has.Count.EqualTo(1), result.ErrorText);
        Assert.That(result.Errors[0], Does.StartWith("nexaloak: ").And.EndWith("--help'."));
    }

    [Test]
    public async Task Help_is_a_command_too_and_that_of_status_names_its_environment_variables()
    {
        ProgramResult result = await ProgramRun.RunAsync("help", "status");

        Assert.That(result.ExitCode, Is.Zero);
        Assert.That(result.Text, Does.Contain("NEXALOAK_API").And.Contain("NEXALOAK_TOKEN"));
    }

    [TestCase("init")]
    [TestCase("serve")]
    [TestCase("recover")]
    [TestCase("status")]
    [TestCase("demo")]
    public async Task Every_command_has_help(string command)
    {
        ProgramResult result = await ProgramRun.RunAsync(command, "--help");

        Assert.That(result.ExitCode, Is.Zero);
        Assert.That(result.Text, Does.Match($@"nexaloak {command} (\[command] )?\[options]"));
    }
}
