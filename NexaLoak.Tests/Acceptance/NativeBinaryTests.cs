using System.Globalization;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Tests.Orchestrator;
using NexaLoak.Tests.Orchestrator.Dashboard;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The program from the package, as three voters on loopback.</summary>
[Acceptance]
public sealed class NativeBinaryTests
{
    // About 27 MiB are type tables, which each process relocates, because the binary is position-independent.
    private const long MaxIdleBytes = 120 << 20;
    private static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(1);

    private readonly List<ProgramRun> _voters = [];
    private long[] _idleBytes = [];
    private CloudflareEmulator? _cloud;
    private FleetFiles _files = null!;

    private string Program => Path.Combine(_files.Root, "package/usr/bin/nexaloak");

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        string package = Prerequisites.Package();

        _cloud = await Alone.StartCloudAsync();
        _files = new FleetFiles(plan => Alone.Reaching(_cloud, plan) with { Nodes = plan.Nodes });
        await ProgramRun.CheckAsync("dpkg-deb", "--extract", package, Path.Combine(_files.Root, "package"));
        foreach (string name in (string[])["n1", "n2", "n3"])
        {
            string config = Path.Combine(_files.Fleet, name, FleetFolder.ConfigurationFile);
            string text = await File.ReadAllTextAsync(config);
            await File.WriteAllTextAsync(
                config,
                text.Replace(_files.Api.Authority, $"127.0.0.{name[1]}:{_files.Api.Port}", StringComparison.Ordinal)
            );
            _voters.Add(ProgramRun.StartTree([Program, "serve", "--config", config]));
        }

        await _files.WaitForLeaderAsync();

        // The voters are idle only before the tests use them. The delay is the measurement's duration, not a wait for an event.
        await Task.Delay(IdleTime);
        _idleBytes = [.. _voters.Select(voter => voter.ResidentBytes).Order()];
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        _voters.ForEach(voter => voter.Dispose());
        if (_cloud is not null)
        {
            _files.Dispose();
            await _cloud.DisposeAsync();
        }
    }

    [Test]
    public async Task An_idle_voter_stays_within_its_memory_budget()
    {
        string figures = string.Join(", ", _idleBytes.Select(bytes => (bytes / 1_048_576.0).ToString("0.0", CultureInfo.InvariantCulture)));
        await TestContext.Progress.WriteLineAsync($"binary: {new FileInfo(Program).Length} bytes; idle voters: {figures} MiB");

        Assert.That(_idleBytes, Is.All.InRange(1, MaxIdleBytes));
    }

    [Test]
    public async Task The_reference_page_shows_the_OpenAPI_document_in_a_browser()
    {
        await using Browser browser = await Browser.StartAsync();

        await browser.OpenAsync(new Uri($"http://{_files.Api.Authority}/api/v2/docs"));

        await browser.ShowsAsync("Manages a VPN fleet.");
    }

    [Test]
    public async Task A_client_generated_from_the_OpenAPI_document_manages_a_user()
    {
        string sample = Directory.CreateDirectory(Path.Combine(_files.Root, "sample")).FullName;
        foreach (string file in Directory.GetFiles(Path.Combine(Repository.Root, "docs/samples/TypeScript")))
        {
            File.Copy(file, Path.Combine(sample, Path.GetFileName(file)));
        }

        string token = (await ProgramRun.RunCommandAsync([Program, "tokens", "add", "shop", "--scope", "users", "--config", _files.Config]))
            .Require("creating a token")
            .Trim();
        string[] environment = ["env", "-C", sample, $"NEXALOAK_API=http://{_files.Api.Authority}", $"NEXALOAK_TOKEN={token}"];
        const string Steps = "(npm ci --ignore-scripts --no-audit && npm run generate && npm run build) >&2 && npm start --silent";

        string output = (await ProgramRun.RunCommandAsync([.. environment, "sh", "-c", Steps])).Require("the TypeScript sample");

        Assert.That(
            output.TrimEnd().Split('\n'),
            Is.EqualTo([
                "created shop/1042, active until 2099-01-31T00:00:00Z; same user on retry: true",
                "changed to disabled, quota unlimited",
                "listed shop/1042",
                "after removal: not_found",
            ])
        );
    }
}
