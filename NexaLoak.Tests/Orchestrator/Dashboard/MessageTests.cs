using System.Text.Json;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>The codes of findings and errors, and their translations.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed partial class MessageTests
{
    private static readonly string Root = Path.Combine(Repository.Root, "NexaLoak.Orchestrator");

    private static readonly Lazy<string> Source = new(() =>
        string.Concat(
            Directory
                .EnumerateFiles(Root, "*.cs", SearchOption.AllDirectories)
                .Where(file => !Path.GetRelativePath(Root, file).Split('/').Any(part => part is "bin" or "obj"))
                .Select(File.ReadAllText)
                .Where(text => text.Contains("Message.Of(", StringComparison.Ordinal))
        )
    );

    [Test]
    public void Every_code_has_a_translation_with_its_arguments([Values("ru", "fa", "zh")] string language)
    {
        MatchCollection calls = Call().Matches(Source.Value);
        Assert.That(calls, Has.Count.EqualTo(Source.Value.Split("Message.Of(").Length - 1), "each call has a literal code and text");
        string[] used =
        [
            .. calls.Select(call => Signature(call.Groups["code"].Value, Argument().Matches(call.Groups["text"].Value))).Distinct(),
            .. ApiError.All.Select(error => Signature($"error_{error.Code}", [])),
        ];

        using var catalog = JsonDocument.Parse(File.ReadAllText(Path.Combine(Root, "Node", "Dashboard", "messages", $"{language}.json")));
        JsonProperty[] entries = [.. catalog.RootElement.EnumerateObject()];
        string[] translated = [.. entries.Select(entry => Signature(entry.Name, Placeholder().Matches(entry.Value.GetString()!)))];

        Assert.That(used.Except(translated), Is.Empty, $"missing in {language}.json");
        Assert.That(translated.Except(used), Is.Empty, "unused");
        Assert.That(
            entries.Where(entry => entry.Value.GetString()!.All(char.IsAscii)).Select(entry => entry.Name),
            Is.SubsetOf(["server_stage"])
        );
    }

    [Test]
    public void A_message_has_its_English_text_and_only_the_named_arguments()
    {
        var message = Message.Of("example", $"{Message.List(["n1", "n2", "{n3}"]):servers} {"have"} {1.5:count} faults");

        Assert.That(message.Text, Is.EqualTo("n1, n2 and {n3} have 1.5 faults"));
        Assert.That(message.Args!.Keys, Is.EquivalentTo(["servers", "count"]));
        Assert.That(message.Args["servers"].Args!["last"].Text, Is.EqualTo("{n3}"));
        Assert.That(Message.Join("; ", "", message, "", "plain").Parts, Is.EqualTo((Message[])[message, "; ", "plain"]));
    }

    [Test]
    public void A_name_inside_an_advised_command_stays_an_argument() =>
        Assert.That(Message.Of("see_log", $"See {Advised.ShowLog("n2"):show}.").Args!["server"].Text, Is.EqualTo("n2"));

    [Test]
    [Slow]
    [Platform("Linux")]
    public async Task The_verdict_a_refusal_of_the_state_machine_and_mistakes_in_forms_carry_codes()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();

        ApiReply refusal = await fleet.Connect().V2Async("DELETE", "tokens/shop");
        ApiReply status = await fleet.Connect().SendAsync("GET", "api/v1/status");

        Assert.That((string?)refusal.Json["message"]!["code"], Is.EqualTo("no_token"));
        Assert.That((string?)refusal.Json["message"]!["args"]!["name"]!["text"], Is.EqualTo("shop"));
        Assert.That((string?)refusal.Json["message"]!["text"], Is.EqualTo((string?)refusal.Json["detail"]));
        Assert.That(
            (string?)status.Json["verdict"]!["messages"]!["headline"]!["text"],
            Is.EqualTo((string?)status.Json["verdict"]!["headline"])
        );
        Assert.That(status.Json["verdict"]!["messages"]!["headline"]!.ToJsonString(), Does.Match("\"code\":\"\\w+\""));
        await AssertMistakesHaveCodesAsync(fleet.Connect());
    }

    private static async Task AssertMistakesHaveCodesAsync(ApiClient api)
    {
        await api.V2Async("POST", "users", """{ "name": "anna" }""");
        (string Route, string Body, string Code)[] mistakes =
        [
            ("POST users", """{ "name": "a\nb" }""", "invalid_user_name"),
            ("PATCH users/anna", """{ "expiresText": "soon" }""", "not_expiry"),
            ("PATCH users/anna", """{ "expiresText": "never", "onHold": true }""", "not_duration"),
            ("PATCH users/anna", """{ "quotaText": "much" }""", "not_size"),
            ("PATCH users/anna", """{ "resetText": "often" }""", "not_schedule"),
            ("PATCH users/anna", """{ "groups": ["друзья"] }""", "invalid_group_name"),
            ("PATCH users/anna", """{ "uuid": "1" }""", "not_uuid"),
            ("POST users/anna/extend", """{ "by": "more" }""", "not_extension"),
            ("PATCH branding", """{ "supportUrl": "a b" }""", "invalid_support_link"),
            ("PUT vpn/template", """{ "content": "{" }""", "config_syntax"),
            ("POST vpn/presets/tls", "{}", "preset_needs_certificate"),
            ("PATCH containment", """{ "enabled": true }""", "containment_stays_off"),
        ];

        foreach ((string route, string body, string code) in mistakes)
        {
            ApiReply reply = await api.V2Async(route.Split(' ')[0], route.Split(' ')[1], body);
            Assert.That(reply.Json["message"]?.ToJsonString(), Does.Contain($"\"code\":\"{code}\""), $"{reply}");
        }
    }

    private static string Signature(string code, IEnumerable<Match> arguments) =>
        $"{code}({string.Join(", ", arguments.Select(match => match.Groups[1].Value).Distinct().Order(StringComparer.Ordinal))})";

    // The text ends at the first parenthesis that follows a quote outside of a hole.
    [GeneratedRegex("""Message\.Of\(\s*"(?<code>\w+)",\s*(?<text>\$(?:(?<hole>\{)|(?<-hole>\})|[^{}])*?"(?(hole)(?!)))\s*\)""")]
    private static partial Regex Call();

    [GeneratedRegex(@":(\w+)\}")]
    private static partial Regex Argument();

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Placeholder();
}
