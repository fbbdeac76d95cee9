using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Dashboard;
using NexaLoak.Tests.Orchestrator.Api;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>The dashboard's files and translations. The TypeScript compiler already refuses a text that lacks one.</summary>
[Parallelizable]
public sealed partial class DashboardFilesTests
{
    private const string Literal = @"""(?:[^""\\\n]|\\.)*""";

    private static readonly string Sources = Path.Combine(Repository.Root, "NexaLoak.Orchestrator/Node/Dashboard/Web");

    [Test]
    public void Every_text_is_used_and_its_translations_have_its_arguments()
    {
        string[][] entries =
        [
            .. from file in Directory.GetFiles(Path.Combine(Sources, "texts"))
            from entry in Entry().Matches(File.ReadAllText(file))
            select entry.Groups["text"].Captures.Select(text => JsonElement.Parse(text.Value).GetString()!).ToArray(),
        ];
        IEnumerable<string> used =
            from file in Directory.GetFiles(Sources, "*.ts", SearchOption.AllDirectories)
            from call in Call().Matches(File.ReadAllText(file))
            select JsonElement.Parse(call.Groups[1].Value).GetString()!.TrimEnd('…');

        Assert.That(entries.Select(entry => entry[0]), Is.Not.Empty.And.EquivalentTo(used.Distinct()));
        Assert.That(entries.Where(entry => entry.Any(text => text.Length == 0 || ArgumentsOf(text) != ArgumentsOf(entry[0]))), Is.Empty);

        static string ArgumentsOf(string text) =>
            string.Join(',', Argument().Matches(text).Select(name => name.Groups[1].Value).Order(StringComparer.Ordinal));
    }

    [Test]
    [Slow]
    public async Task A_browser_loads_less_than_200_KB_and_each_file_only_once([Values("ru", "fa", "zh")] string language)
    {
        await using SmallNode node = await SmallNode.StartAsync(new FakeLog());
        await using var proxy = new MeteredProxy(node.Address);
        using var compressed = new HttpClient(new SocketsHttpHandler { AutomaticDecompression = DecompressionMethods.GZip });
        using var plain = new HttpClient();
        string[] paths =
        [
            .. from name in typeof(DashboardEndpoints).Assembly.GetManifestResourceNames()
            where name.StartsWith("Dashboard/", StringComparison.Ordinal)
            where Path.GetExtension(name) != ".json" || Path.GetFileName(name) == $"{language}.json"
            select name == "Dashboard/page.html" ? "/" : $"/d{name[1..]}",
        ];

        foreach (string path in paths)
        {
            using HttpResponseMessage first = await plain.GetAsync(new Uri(node.Address, path));
            Assert.That(await compressed.GetStringAsync(new Uri(proxy.Address, path)), Is.EqualTo(await first.Content.ReadAsStringAsync()));
            using var again = new HttpRequestMessage(HttpMethod.Get, new Uri(node.Address, path));
            again.Headers.IfNoneMatch.Add(first.Headers.ETag!);
            using HttpResponseMessage second = await plain.SendAsync(again);
            Assert.That(second.StatusCode, Is.EqualTo(HttpStatusCode.NotModified), path);
        }

        await TestContext.Progress.WriteLineAsync($"{paths.Length} files, {proxy.Bytes} bytes with their headers");
        Assert.That(proxy.Bytes, Is.InRange(10_000, 200_000));
    }

    [Test]
    [Slow]
    [Platform("Linux")]
    public async Task The_audit_log_has_a_name_for_every_audited_operation()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        IEnumerable<string> audited = fleet.Operations.Where(one => one.IsWrite || one.IsSecurityEvent).Select(one => one.Id);

        IEnumerable<string> named =
            from line in await File.ReadAllLinesAsync(Path.Combine(Sources, "settings/operationNames.ts"))
            where line.EndsWith("],", StringComparison.Ordinal)
            select line.Split(':')[0].Trim();

        Assert.That(named, Is.EquivalentTo(audited.Append("useLoginLink")));
    }

    [GeneratedRegex($@"(?<text>{Literal}): \[(?:\s*(?<text>{Literal}),?){{3}}\s*\]")]
    private static partial Regex Entry();

    [GeneratedRegex($@"\bt\(({Literal})")]
    private static partial Regex Call();

    [GeneratedRegex(@"\{(\w+)")]
    private static partial Regex Argument();
}
