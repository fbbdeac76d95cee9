using System.Text.Json.Nodes;
using NexaLoak.Tests.Orchestrator.Access;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>The page at the admin URL of a voter that reaches no other.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
internal sealed class CutOffVoterTests
{
    private const string EndedStreams = "performance.getEntriesByType('resource').filter(entry => entry.name.endsWith('/events'))";

    [Test]
    public async Task The_page_still_loads_claims_nothing_about_the_majority_and_keeps_opening_new_connections()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters: 3, hasAdminSocket: true);
        await using var site = new RemoteDashboard(fleet);
        await using Browser browser = await Browser.StartAsync();
        await site.StartAsync("127.0.0.2");
        var page = new DashboardDriver(browser, 390);
        await page.OpenAsync(new Uri(site.Url, $"#log-in/{JsonNode.Parse(await site.CreateCodeAsync())!["code"]}"));

        await Task.WhenAll(fleet.StopNodeAsync(1), fleet.StopNodeAsync(2));

        await page.ShowsAsync("If the other voters have a majority, they still manage the fleet");
        await page.WaitAsync($"{EndedStreams}.some(stream => stream.connectEnd > stream.connectStart)");
        // The tabs share a connection, so the first one's requests must not close it while the second one loads.
        await browser.EvaluateAsync("setInterval(() => fetch('readyz'), 100)");
        await page.OpenAsync(site.Url);
        await page.ShowsAsync("n1 accepts no changes.");
    }
}
