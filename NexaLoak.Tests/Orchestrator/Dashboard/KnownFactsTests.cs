using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Tests.Orchestrator.Traffic;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>The dashboard shows what the fleet knows about links, traffic and errors.</summary>
[Parallelizable]
[Long]
internal sealed class KnownFactsTests : BrowserFleet
{
    [Test]
    public async Task Each_link_names_its_apps_and_traffic_is_shown_by_server()
    {
        const string TwoInbounds = """
            { "inbounds": [
                { "port": 8443, "protocol": "vmess", "settings": { "clients": [{ "id": "${user}" }] } },
                { "port": 8444, "protocol": "vmess", "settings": { "clients": [{ "id": "${user}" }] },
                  "streamSettings": { "network": "kcp" } }] }
            """;
        await PutConfigAsync("vpn/template", TwoInbounds);
        await CallAsync("POST", "users", """{ "name": "anna" }""");
        FleetProposer proposer = Fleet.ServicesOf(0).GetRequiredService<FleetProposer>();
        Assert.That((await proposer.ForwardAsync(CountingFleet.Report(1, 3 << 20, proposer.NowUnixMs), default)).Accepted, Is.True);
        await LogInAsync();

        await Page.ReadAsync("location.hash = 'user/anna'");
        await Page.WaitAsync(@"/n1\s+3 MB/.test(document.getElementById('used-servers')?.innerText)");
        const string Links = "document.querySelectorAll('.links li')";
        Assert.That(await Page.ReadAsync($"{Links}[0].innerText"), Does.Contain("port 8443").And.Contain("Happ").And.Contain("Hiddify"));
        Assert.That(await Page.ReadAsync($"{Links}[1].innerText"), Does.Contain("port 8444").And.Contain("Apps: none"));
        await Page.InspectAsync("links-and-servers");

        await Page.TapAsync("n1", card: "used-servers");
        await Page.WaitAsync(@"/Traffic this month\s+3 MB/.test(document.getElementById('server')?.innerText)");
        await Page.GoAsync("servers");
        await Page.WaitAsync(@"/n1\s+3 MB/.test(document.getElementById('month').innerText)");
        await Page.InspectAsync("month");
    }

    [TestCase(390, "en", """ "inbounds": [{ "port": 1 "protocol": "vmess" }] """)]
    [TestCase(1366, "fa", """ "inbounds": 7 """)]
    public async Task The_config_editor_fills_the_window_and_goes_to_the_line_of_an_error(int width, string language, string wrong)
    {
        const string Editor = "document.querySelector('.editor textarea')";
        string comments = string.Concat(Enumerable.Repeat("  // A comment.\n", 280));
        await LogInAsync();
        var page = new DashboardDriver(Browser, width);
        await page.OpenAsync(new Uri(Site.Url, "#vpn"));
        await page.SwitchLanguageAsync(language);
        await page.WaitAsync("document.querySelector('#vpn-config pre')");
        await page.ReadAsync("document.querySelectorAll('#vpn-config button')[1].click()");

        // The empty first line counts too.
        await page.TypeAsync(
            await page.ReadAsync("document.querySelector('dialog label span').innerText"),
            $"\n{{\n{comments}{wrong}\n{comments}}}"
        );
        await page.TapAsync(await page.ReadAsync("document.querySelector('dialog button:not([type])').innerText"));

        await page.WaitAsync("document.querySelector('dialog [role=alert]').innerText.includes('283')");
        await page.WaitAsync($"document.activeElement === {Editor}");
        Assert.That(await page.ReadAsync($@"{Editor}.value.slice(0, {Editor}.selectionStart).split('\n').length"), Is.EqualTo("283"));
        string markedNumber = """
            ((mark, { x, y } = mark.getBoundingClientRect()) => document.elementFromPoint(x + 5, y + 5) === mark && mark.innerText.trim())
                (document.querySelector('.editor mark'))
            """;
        Assert.That(await page.ReadAsync(markedNumber), Is.EqualTo("283"), "it is in view");
        await page.WaitAsync($"document.querySelector('.numbers').scrollTop === {Editor}.scrollTop");
        await page.WaitAsync($"{Editor}.offsetHeight > innerHeight * .6 && {Editor}.offsetWidth > innerWidth * .7");
        await page.InspectAsync("editor");
    }
}
