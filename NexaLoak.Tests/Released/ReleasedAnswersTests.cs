using System.Text.Json.Nodes;
using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>Today's program, started on the data or the backup of a release, answers operators and users as that release did.</summary>
[Platform("Linux")]
[Long]
[TestFixture("a0c6518")]
[TestFixture("e240c47")]
[TestFixture("a53b0f0")]
[TestFixture("38d953e")]
[TestFixture(ReleasedVersions.Last)]
internal sealed class ReleasedAnswersTests(string version) : SandboxedFleetTests(version)
{
    private static readonly Dictionary<string, Func<string, bool>> StableKeys = new()
    {
        ["users list"] = IsStableForUser,
        ["users show anna"] = key => key is not ("qr" or "links") && IsStableForUser(key),
        ["secrets list"] = _ => true,
        ["audit"] = _ => true,
        ["vpn show --operator"] = _ => true,
        ["relay"] = _ => true,
        ["alerts"] = _ => true,
        ["mesh"] = key => key != "hash",
        ["countries"] = key => key is not ("serving" or "users" or "next"),
    };

    [Test]
    public async Task The_fleet_answers_and_serves_as_before()
    {
        await ServeAsync(Current, [.. Voters, "n4"]);
        await PublishesAsync("127.0.1.1", "127.0.1.2", "127.0.1.4");
        foreach ((string command, Func<string, bool> isStable) in StableKeys)
        {
            await AnswersAsync("n1", command, isStable);
        }

        await SettlesAsync("status", FindStatusLossesAsync);
        await AssertTokensAsync();
        Assert.That(JsonCompatibility.Losses(Stored("api incidents"), await GetAsync("n3", "incidents"), _ => true), Is.Empty);
        await AssertCredentialsAsync(JsonNode.Parse(await File.ReadAllTextAsync(Files.PathOf("given-out.json")))!);

        // Stored announcements and traffic age out, so fresh ones may have to show the keys. The replay tests cover the stored values.
        await RunAsync("n1", "announce hello");
        await AnswersAsync("n1", "announce", _ => false);
        await AnswersAsync("n1", "traffic", _ => false);

        foreach (string file in Directory.GetFiles(ReleasedVersions.PathOf(Version, ""), "openapi*.json"))
        {
            string url = $"http://127.0.1.1:7480/api/{(file.EndsWith("-v2.json", StringComparison.Ordinal) ? "v2" : "v1")}/openapi.json";
            JsonNode routes = JsonNode.Parse(await Sandbox.OutputOfAsync("curl", "-fsS", url))!;
            Assert.That(RoutesOf(JsonNode.Parse(await File.ReadAllTextAsync(file))!).Except(RoutesOf(routes)), Is.Empty, url);
        }
    }

    [Test]
    public async Task The_backup_is_restored_and_its_upgrade_can_be_finished()
    {
        string[] backup = [Files.PathOf("fleet.backup"), "--key", Files.PathOf("backup.key")];
        JsonNode? summary = JsonNode.Parse(await Sandbox.OutputOfAsync([.. Current, "snapshot", "inspect", .. backup, "--json"]));
        Assert.That(JsonCompatibility.Losses(Stored("snapshot inspect"), summary, _ => true), Is.Empty);

        string[] target = ["--authority", Files.PathOf(""), "--node", "n9=127.0.1.9", "--out", Files.PathOf("n9")];
        await Sandbox.OutputOfAsync([.. Current, "snapshot", "restore", .. backup, .. target]);
        Files.Configure("n9", "runtimeDirectory", "run");
        await ServeAsync(Current, "n9");
        await AnswersAsync("n9", "users list", IsStableForUser);
        await ServesAsync("127.0.1.9", await IdOfAsync("n9", "late"));

        Assert.That(await RunAsync("n9", "upgrade"), Does.StartWith(NeedsFinish ? "n4 runs an older version" : "No upgrade is under way."));
        await RunAsync("n9", "remove n4 --wait 0");
        if (NeedsFinish)
        {
            Assert.That(await RunAsync("n9", "upgrade finish"), Does.StartWith("The upgrade is over."));
        }
    }

    // The first expiry of a stored user is due in March 2030.
    private static bool IsStableForUser(string key) =>
        DateTime.UtcNow.Year < 2030 || key is not ("state" or "sentBytes" or "receivedBytes");

    private JsonNode Stored(string command) =>
        ReleasedVersions.JsonOf(Version, $"answers/{command.Replace("--", "", StringComparison.Ordinal).Replace(' ', '-')}.json");

    private static IEnumerable<string> RoutesOf(JsonNode description) =>
        from path in description["paths"]!.AsObject()
        from method in path.Value!.AsObject()
        from parameter in (method.Value!["parameters"]?.AsArray() ?? []).Select(one => (string)one!["name"]!).Append("")
        select $"{method.Key} {path.Key} {parameter.ToUpperInvariant()}";

    private Task AnswersAsync(string node, string command, Func<string, bool> isStable) => SettlesAsync(command, async () =>
        {
            ProgramResult answer = await Sandbox.RunAsync(CommandAt(node, $"{command} --json"));
            return answer.ExitCode == 0
                ? JsonCompatibility.Losses(Stored(command), JsonNode.Parse(answer.Text), isStable)
                : [$"exit code {answer.ExitCode}", .. answer.Errors];
        });

    // The verdict's messages quote only two of the problems, and today's version finds more. ReleasedScriptTests compares those.
    private async Task<IEnumerable<string>> FindStatusLossesAsync()
    {
        return Losses(Stored("status").AsObject(), (await GetAsync("n1", "status")).AsObject());

        static IEnumerable<string> Losses(JsonObject stored, JsonObject now) => stored.SelectMany(part => part.Value?.GetPath() switch
        {
            _ when !now.ContainsKey(part.Key) => [$"{part.Key} is missing"],
            "$.verdict" => Losses(part.Value!.AsObject(), now[part.Key]!.AsObject()),
            "$.verdict.messages" => [],
            _ => JsonCompatibility.Losses(part.Value, now[part.Key], IsStable, part.Key),
        });

        static bool IsStable(string key) => key is "cluster" or "name" or "raftId" or "servicePort" or "country" or "provider";
    }

    // Every release lists only the tokens that have not expired, and a stored login link was valid for ten minutes.
    private async Task AssertTokensAsync()
    {
        JsonNode?[] valid = [.. Stored("tokens list").AsArray().Where(one => !((DateTimeOffset?)one!["expires"] <= DateTimeOffset.UtcNow))];
        JsonArray listed = JsonNode.Parse(await RunAsync("n1", "tokens list --json"))!.AsArray();
        Assert.That(listed, Has.Count.EqualTo(valid.Length));
        Assert.That(valid.Zip(listed).SelectMany(pair => JsonCompatibility.Losses(pair.First, pair.Second, _ => true)), Is.Empty);
    }

    private async Task AssertCredentialsAsync(JsonNode given)
    {
        foreach ((string token, string code) in new[] { ("boss", "200"), ("shop", "200"), ("watcher", "403"), ("revoked", "401") })
        {
            string[] request = ["-H", $"Authorization: Bearer {given["tokens"]![token]}", "http://127.0.1.2:7480/api/v1/users"];
            Assert.That(await CurlAsync(["-o", "/dev/null", "-w", "%{http_code}", .. request]), Is.EqualTo(code), token);
        }

        await ServesAsync("127.0.1.4", await IdOfAsync("n1", "late"));
        string[] disabled = [await IdOfAsync("n1", "off"), await IdOfAsync("n1", "expired"), await IdOfAsync("n1", "usedup")];
        foreach (string id in given["voidIds"]!.AsObject().Select(pair => (string)pair.Value!).Concat(disabled))
        {
            Assert.That(await CurlAsync(await StartClientAsync("127.0.1.4", id)), Is.Empty, id);
        }

        foreach ((string user, JsonNode? path) in given["subscriptions"]!.AsObject())
        {
            await RunAsync("n1", $"users edit {user} --expires never");
            string id = await IdOfAsync("n1", user);
            string[] request = ["--insecure", "--resolve", "vpn.example.com:443:127.0.1.4", $"https://vpn.example.com/{path}/xray"];
            await HoldsAsync($"the subscription of {user}", async () => (await CurlAsync(request)).Contains(id, StringComparison.Ordinal));
        }
    }
}
