using System.Text.Json;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>The dashboard of a real fleet in a real browser.</summary>
[Platform(Include = "Linux", Reason = "The demo needs the whole of 127.0.0.0/8.")]
[NonParallelizable]
[RealFleet]
[Long]
public sealed class DashboardTests
{
    // Where to put pictures of the page, when somebody wants some.
    private static readonly string? Pictures = Environment.GetEnvironmentVariable("NEXALOAK_PICTURES");

    [Test]
    public async Task An_operator_logs_in_and_drains_a_server_and_the_page_follows_the_fleet_and_says_the_same_as_the_command()
    {
        await using Browser browser = await Browser.StartAsync();
        using DemoProcess demo = await DemoProcess.StartAsync("--nodes", "3");
        var page = new Uri(demo.Ready.GetProperty("dashboard").GetString()!);
        string leader = demo.Ready.GetProperty("leader").GetString()!;
        string[] followers = [.. demo.Nodes.Where(node => node != leader)];

        var driver = new DashboardDriver(browser, 1280);
        await driver.OpenAsync(new Uri(demo.Ready.GetProperty("log_in").GetString()!));
        await browser.ShowsAsync("All well: 3 of 3 servers serve");
        await SaveAsync(browser, "well");
        await DrainAsync(browser, driver, followers[0]);

        await LoseTheLeaderDuringAnEditAsync(browser, driver, demo, leader);
        await driver.GoAsync("overview");
        await browser.ShowsAsync($"{leader} is removed from DNS: users are sent to the other servers.");
        string row = (await browser.EvaluateAsync($"document.getElementById('row/{leader}').innerText")).GetString()!;
        Assert.That(row, Does.Contain("crashed").And.Not.Match(@"%|bit/s|\d ms"), "a crashed server has no load");
        await SaveAsync(browser, "crashed");
        await SaveAsync(browser, "crashed-dark", isDark: true);
        await SaveAsync(browser, "crashed-phone", 390);
        await AgreesAsync(browser, demo.Ready.GetProperty("api").GetString()!);

        await ProgramRun.SignalAsync(demo.PidOf(followers[0]), "KILL");
        await browser.ShowsAsync($"No leader: {followers[1]} cannot reach a majority of the 3 voters");
        await SaveAsync(browser, "no-leader");
        await AgreesAsync(browser, demo.ApiOf(followers[1]).ToString());

        await ProgramRun.SignalAsync(demo.PidOf(followers[1]), "STOP");
        await browser.ShowsAsync("This page is disconnected");
        await SaveAsync(browser, "cut-off");
        await ProgramRun.SignalAsync(demo.PidOf(followers[1]), "CONT");
        await browser.ShowsAsync($"Live, from {followers[1]}");

        string origin = page.GetLeftPart(UriPartial.Authority);
        IEnumerable<string> elsewhere = browser.Requests.Where(
            address => !address.StartsWith(origin, StringComparison.Ordinal) && !address.StartsWith("data:", StringComparison.Ordinal));
        Assert.That(elsewhere, Is.Empty, "nothing comes from elsewhere");
        Assert.That(browser.Requests, Has.Some.EndsWith("/dashboard/page.js"));
    }

    private static async Task DrainAsync(Browser browser, DashboardDriver driver, string server)
    {
        // As on a slow link, the page sees each change before the dialog gets its response.
        await browser.EvaluateAsync(
            "{ const send = fetch; window.fetch = (path, options) => send(path, options).then(response => "
                + "new Promise(resolve => setTimeout(resolve, options?.method === 'POST' ? 1000 : 0, response))) }");
        await driver.TapAsync(server);
        await driver.TapAsync("Drain");
        await driver.AnswerAsync("Drain");
        await driver.ShowsAsync("Undrain");
        await SaveAsync(browser, "drained");
        await driver.TapAsync("Undrain");
        await driver.AnswerAsync("Undrain");
        await driver.ShowsAsync("Drain");
        await driver.GoAsync("settings");
        await driver.TapAsync($"Undrained a server · {server}");
        await browser.ShowsAsync($"undrainServer (name={server})");
        await driver.GoAsync("overview");
        await browser.ShowsAsync("All well: 3 of 3 servers serve");
    }

    // The leader applies the change, and dies before the page has its response. The demo's user has a quota of 10 GB.
    private static async Task LoseTheLeaderDuringAnEditAsync(Browser browser, DashboardDriver driver, DemoProcess demo, string leader)
    {
        await driver.GoAsync("users");
        await driver.TapAsync("Anna");
        await driver.TapAsync("Add days or data");
        await driver.TypeAsync("Data to add", "5");
        await driver.TapAsync("Preview");
        await driver.ShowsAsync("of 15 GB");
        await driver.HoldNextResponseAsync();
        await driver.TapAsync("Add");
        await driver.WaitAsync("window.held");
        await ProgramRun.SignalAsync(demo.PidOf(leader), "KILL");
        await browser.EvaluateAsync("held.lose()");
        await driver.ShowsAsync("The server did not answer");
        await browser.ShowsAsync($"{leader} has crashed");
        await driver.ShowsAsync("of 15 GB");

        await driver.AnswerAsync("Add");
        await driver.GoAsync("users");
        await driver.ListsAsync("1 user", "Anna");
        Assert.That(await browser.TextAsync(), Does.Contain("of 15 GB"));
    }

    // The verdict may change between the three reads, and the page follows the node with a delay.
    private static Task<string?> AgreesAsync(Browser browser, string api) => Eventually.ReadsAsync(
        async () =>
        {
            ProgramResult said = await ProgramRun.RunAsync("status", "--api", api, "--json");
            JsonElement verdict = JsonElement.Parse(said.Text).GetProperty("verdict");
            string shown = await browser.TextAsync();
            string text = string.Join('\n', (await ProgramRun.RunAsync("status", "--verbose", "--api", api)).Output);
            return ((string[])["headline", "doing", "you"]).Select(part => verdict.GetProperty(part).GetString()!).FirstOrDefault(
                part => !IsOnPage(part) || !text.Contains(part, StringComparison.Ordinal));

            // The page has a control in place of a quoted command.
            bool IsOnPage(string part) =>
                part.Split('\'').Where(piece => !piece.StartsWith("nexaloak ", StringComparison.Ordinal))
                    .All(piece => shown.Contains(piece.Trim(), StringComparison.Ordinal));
        },
        missing => missing is null,
        "the page and the command show every part of the verdict");

    private static async Task SaveAsync(Browser browser, string name, int width = 1280, bool isDark = false)
    {
        if (Pictures is { Length: > 0 })
        {
            await browser.PaintAsync(width, isDark, height: 800);
            await File.WriteAllBytesAsync(Path.Combine(Pictures, $"{name}.png"), await browser.PhotographAsync());
            await browser.PaintAsync(1280, isDark: false);
        }
    }
}
