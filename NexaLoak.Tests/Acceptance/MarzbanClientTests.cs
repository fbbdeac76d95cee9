using System.Text;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Tests.Orchestrator;
using NexaLoak.Tests.Orchestrator.Webhooks;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A Marzban client from npm against three voters on loopback, from the package if there is one.</summary>
[Acceptance]
public sealed class MarzbanClientTests
{
    private static readonly string[] Names = ["n1", "n2", "n3"];
    private static readonly string[] Actions = ["user_created", "user_updated", "data_usage_reset", "user_deleted"];

    private readonly Dictionary<string, ProgramRun> _voters = [];
    private CloudflareEmulator _cloud = null!;
    private FleetFiles _files = null!;
    private IReadOnlyList<string> _program = ProgramRun.Nexaloak;

    [SetUp]
    public async Task StartAsync()
    {
        _cloud = await Alone.StartCloudAsync();
        _files = new FleetFiles(plan => Alone.Reaching(_cloud, plan) with { Nodes = plan.Nodes });
        if (Environment.GetEnvironmentVariable("NEXALOAK_PACKAGE") is { Length: > 0 } package)
        {
            await ProgramRun.CheckAsync("dpkg-deb", "--extract", package, Path.Combine(_files.Root, "package"));
            _program = [Path.Combine(_files.Root, "package/usr/bin/nexaloak")];
        }

        foreach (string name in Names)
        {
            string config = Path.Combine(_files.Fleet, name, FleetFolder.ConfigurationFile);
            string text = await File.ReadAllTextAsync(config);
            await File.WriteAllTextAsync(config, text.Replace(_files.Api.Authority, ApiOf(name).Authority, StringComparison.Ordinal));
            _voters[name] = ProgramRun.StartCommand([.. _program, "serve", "--config", config]);
        }

        await Task.WhenAll(Names.Select(name => Eventually.HoldsAsync(() => Alone.IsServingAsync(ApiOf(name)), $"{name} has a leader")));
    }

    [TearDown]
    public async Task StopAsync()
    {
        _voters.Values.ToList().ForEach(voter => voter.Dispose());
        _files.Dispose();
        await _cloud.DisposeAsync();
    }

    [Test]
    public async Task Every_request_applies_once_and_every_event_arrives_while_the_leader_is_killed()
    {
        string client = Path.Combine(_files.Root, "client");
        (
            await ProgramRun.RunCommandAsync(["cp", "-r", Path.Combine(Repository.Root, "NexaLoak.Tests/Acceptance/MarzbanClient"), client])
        ).Require("cp");
        await ProgramRun.CheckAsync("env", "-C", client, "npm", "ci", "--ignore-scripts", "--no-audit");
        await using WebhookReceiver shop = await WebhookReceiver.StartAsync();
        string token = await RunAsync("tokens add shop --scope users --per-second 100000");
        Assert.That(await RunAsync($"webhooks set shop {shop.Url} --usage 80%,95", WebhookReceiver.Secret), Does.Contain("80%, 95%"));
        using var status = new StatusClient(Eventually.Limit);
        string? leader = null;
        await Eventually.HoldsAsync(
            async () => (leader = (await status.GetAsync(_files.Api, default)).Leader) is not null,
            "there is a leader"
        );
        string api = $"http://{ApiOf(Names.First(name => name != leader)).Authority}";
        using ProgramRun bot = ProgramRun.StartTree([
            "env",
            "-C",
            client,
            $"NEXALOAK_API={api}",
            $"NEXALOAK_TOKEN={token}",
            "npm",
            "start",
            "--silent",
        ]);
        await Eventually.Holds(() => bot.HasExited || !shop.Events.IsEmpty, "the first event has arrived");

        // The leader dies with undelivered events, while the bot keeps working.
        shop.Status = 503;
        await SellMoreAsync();
        await ProgramRun.SignalAsync(_voters[leader!].Pid, "KILL");
        shop.Status = 200;
        await SellMoreAsync();

        string[] sold = (await bot.FinishAsync()).Require("the Marzban client").TrimEnd().Split('\n');
        await Eventually.Holds(() => shop.Lines.Contains($"{sold[^1]} user_deleted"), "the last event has arrived");
        Assert.That(shop.Lines, Is.EqualTo(sold.SelectMany(_ => Actions, (name, action) => $"{name} {action}")));

        Task SellMoreAsync()
        {
            int wanted = bot.Text.Split('\n').Length + 3;
            return Eventually.Holds(() => bot.HasExited || bot.Text.Split('\n').Length >= wanted, "the bot has sold more accounts");
        }
    }

    private Uri ApiOf(string name) => new($"http://127.0.0.{name[1]}:{_files.Api.Port}");

    private async Task<string> RunAsync(string command, string input = "") =>
        (await ProgramRun.RunCommandAsync([.. _program, .. command.Split(' '), "--config", _files.Config], Encoding.UTF8.GetBytes(input)))
            .Require(command)
            .Trim();
}
