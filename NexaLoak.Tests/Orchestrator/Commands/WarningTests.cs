using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Commands;

/// <summary>A probable mistake asks in a terminal, and only warns a script.</summary>
[Platform("Linux")]
[Long]
[TestFixture("script")]
[TestFixture("y")]
[TestFixture("n")]
internal sealed class WarningTests(string answer)
{
    private EmbeddedFleet _fleet = null!;

    [OneTimeSetUp]
    public async Task StartFleet() => _fleet = await EmbeddedFleet.StartAsync(voters: 1);

    [OneTimeTearDown]
    public async Task StopFleet() => await _fleet.DisposeAsync();

    [Test]
    public Task A_name_like_a_command() =>
        AssertAsync("users add RM", "looks like a command", () => _fleet.State.Users.Users.ContainsKey("RM"));

    [Test]
    public Task A_name_like_a_secret_of_the_fleet() =>
        AssertAsync($"secrets set backups --file {_fleet.Files.Config}", "Did you mean 'nexaloak backup schedule", () =>
            _fleet.State.Secrets.Secrets.ContainsKey("backups")
        );

    [Test]
    public async Task A_secret_that_its_feature_cannot_read([Values("alerts", "backup", "clouds", "observers")] string name)
    {
        await _fleet.Connect().V2Async("DELETE", $"secrets/{name}");
        await AssertAsync($"secrets set {name} --file {_fleet.Files.Config}", "turns that feature off", () =>
            _fleet.State.Secrets.Secrets.ContainsKey(name)
        );
        await _fleet.Connect().V2Async("DELETE", $"secrets/{name}");
    }

    [Test]
    public Task A_past_expiry_for_one_user() =>
        AssertAsync("users add late --expires 2020-01-01", "is in the past", () => _fleet.State.Users.Users.ContainsKey("late"));

    [Test]
    public async Task A_token_that_replaces_one_with_other_settings()
    {
        const string Settings = """{ "scopes": ["users"], "validDays": 9 }""";
        await _fleet.Connect().V2Async("PUT", "tokens/bill", Settings);
        Assert.That((await _fleet.Connect().V2Async("PUT", "tokens/bill", Settings)).Warning, Is.Null, "a rotation");

        await AssertAsync("tokens add bill", "revokes the token bill", () => _fleet.State.Access.Tokens["bill"].ExpiresUnixMs == 0);
    }

    [Test]
    public async Task An_upload_target_that_refuses()
    {
        await using var target = StubServer.Build();
        await target.StartAsync();
        await _fleet.Connect().V2Async("POST", "backup/key");
        BackupPlanReader plans = _fleet.ServicesOf(0).GetRequiredService<BackupPlanReader>();

        await AssertAsync($"snapshot schedule --upload {target.Urls.Single()}/", "HTTP 404", () => plans.Current.Upload is not null);
    }

    [Test]
    public async Task A_past_expiry_for_all_users([Values("edit --expires 2020-01-01", "extend --by -60d")] string change)
    {
        await _fleet.Connect().V2Async("POST", "users", """{ "name": "a" }""");
        await _fleet.Connect().V2Async("POST", "users", """{ "name": "b" }""");
        (await ProgramRun.RunAsync([.. "users bulk edit --all --expires 30d --yes --config".Split(), _fleet.Files.Config])).Require();

        await AssertAsync(
            $"users bulk {change} --all{(answer == "script" ? " --yes" : "")}",
            "locks out all",
            () => !_fleet.State.Users.Users["a"].IsServed(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()),
            earlierAnswers: "y"
        );
    }

    private async Task AssertAsync(string line, string warning, Func<bool> isApplied, string earlierAnswers = "")
    {
        string[] words = [.. ProgramRun.Nexaloak, .. line.Split(' '), "--config", _fleet.Files.Config];
        string terminal = $"printf '%s\\n' {earlierAnswers} {answer} | script -qec \"$0\" /dev/null";
        ProgramResult result = await ProgramRun.RunCommandAsync(
            answer == "script" ? words : ["sh", "-c", terminal, string.Join(' ', words.Select(word => $"'{word}'"))]
        );

        Assert.That(answer == "script" ? result.Errors : result.Output, Has.One.Contains(warning));
        Assert.That(result.AllText.Contains("Continue anyway? [y/N]", StringComparison.Ordinal), Is.EqualTo(answer != "script"));
        Assert.That((result.ExitCode, isApplied()), Is.EqualTo(answer == "n" ? (1, false) : (0, true)), result.AllText);
    }
}
