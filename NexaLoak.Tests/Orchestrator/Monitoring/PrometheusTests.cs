using System.Globalization;
using System.Text;
using System.Text.Json;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Monitoring;

/// <summary>What a real Prometheus makes of the fleet's figures, and its tools of the files that come with them.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
public sealed class PrometheusTests
{
    private static readonly string Files = Path.Combine(Repository.Root, "docs", "monitoring");

    [Test]
    public async Task Prometheus_reads_a_node_and_knows_each_figure_that_the_rules_and_the_dashboard_name()
    {
        Prerequisites.Program("prometheus");
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(cloud);
        using ProgramRun node = files.Serve();
        await files.WaitForLeaderAsync();
        using var http = new HttpClient();
        string shown = await http.GetStringAsync(new Uri(files.Api, "metrics"));
        Assert.That(await RunAsync("promtool", shown, "check", "metrics"), Is.Empty, "names follow the conventions");
        Assert.That(shown, Does.Not.Contain("otel_metric_overflow"), "no instrument has more series than its limit");

        string config = Path.Combine(files.Root, "prometheus.yml");
        File.WriteAllText(config, File.ReadAllText(Path.Combine(Files, "prometheus.yml"))
            .Replace("127.0.0.1:7480", files.Api.Authority, StringComparison.Ordinal)
            .Replace("15s", "1s", StringComparison.Ordinal)
            .Replace("alerts.yml", Path.Combine(Files, "alerts.yml"), StringComparison.Ordinal));
        int port = Alone.FreePort();
        string place = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{port}");
        using ProgramRun prometheus = ProgramRun.StartCommand(
            "prometheus", $"--config.file={config}", $"--storage.tsdb.path={Path.Combine(files.Root, "tsdb")}", $"--web.listen-address={place}");
        await Eventually.HoldsAsync(async () => await QueryAsync(http, place, "nexaloak_leader_known == 1") > 0, "the node's figures are there");

        // Some of them appear only where there are users or a certificate; then the page of the node itself would not name them.
        string[] rare =
        [
            "nexaloak_certificate_expiry_timestamp_seconds", "nexaloak_certificate_lifetime_seconds",
            "nexaloak_server_throughput_bytes_per_second", "nexaloak_server_response_seconds", "nexaloak_server_processor_ratio",
            "nexaloak_server_memory_ratio",
        ];
        foreach (string expression in Expressions())
        {
            int found = await QueryAsync(http, place, expression);
            bool isQuestion = expression.Contains("==", StringComparison.Ordinal) || expression.Contains('<', StringComparison.Ordinal) || expression.Contains('>', StringComparison.Ordinal);
            Assert.That(found > 0 || isQuestion || rare.Any(expression.Contains), Is.True, expression);
        }
    }

    [Test]
    public async Task The_tools_accept_the_files_and_the_rules_fire_when_they_should()
    {
        Prerequisites.Program("promtool");
        Prerequisites.Program("amtool");
        Assert.That(await RunAsync("promtool", "", "check", "config", Path.Combine(Files, "prometheus.yml")), Does.Contain("SUCCESS").And.Not.Contain("FAILED"));
        Assert.That(await RunAsync("promtool", "", "test", "rules", Path.Combine(Files, "alerts-test.yml")), Does.Contain("SUCCESS").And.Not.Contain("FAILED"));
        Assert.That(await RunAsync("amtool", "", "check-config", Path.Combine(Files, "alertmanager.yml")), Does.Contain("SUCCESS").And.Not.Contain("FAILED"));
    }

    private static IEnumerable<string> Expressions()
    {
        JsonElement dashboard = JsonElement.Parse(File.ReadAllText(Path.Combine(Files, "grafana.json")));
        return dashboard.GetProperty("panels").EnumerateArray().SelectMany(panel => panel.GetProperty("targets").EnumerateArray()).Select(target => target.GetProperty("expr").GetString()!)
            .Concat(File.ReadLines(Path.Combine(Files, "alerts.yml")).Where(line => line.Contains("expr:", StringComparison.Ordinal)).Select(line => line.Split("expr:", 2)[1].Trim()));
    }

    private static async Task<int> QueryAsync(HttpClient http, string place, string expression)
    {
        try
        {
            using HttpResponseMessage answer = await http.GetAsync(new Uri($"http://{place}/api/v1/query?query={Uri.EscapeDataString(expression)}"));
            string text = await answer.Content.ReadAsStringAsync();
            Assert.That(answer.IsSuccessStatusCode || !text.Contains("bad_data", StringComparison.Ordinal), Is.True, text);
            return answer.IsSuccessStatusCode ? JsonElement.Parse(text).GetProperty("data").GetProperty("result").GetArrayLength() : 0;
        }
        catch (HttpRequestException)
        {
            // It is just starting.
            return 0;
        }
    }

    // What it says, on both streams.
    private static async Task<string> RunAsync(string program, string input, params string[] arguments) =>
        (await ProgramRun.RunCommandAsync([program, .. arguments], Encoding.UTF8.GetBytes(input))).AllText.Trim();
}
