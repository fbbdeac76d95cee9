using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Tests.Orchestrator;
using NexaLoak.Tests.Orchestrator.Dashboard;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>An operator has only a phone, which reaches the admin URL through the fleet's VPN. Commands only cause the incidents.</summary>
[Acceptance]
[Nightly]
public sealed class DashboardAdviceTests
{
    private const string Verdict = "document.getElementById('verdict')";

    private World _world = null!;
    private SmallFleet _fleet = null!;
    private DashboardDriver _page = null!;

    private Server Voter => _fleet.Servers[0];

    [Test]
    public async Task A_phone_follows_the_advice_for_a_ban_a_crash_a_new_address_a_failed_rollout_and_a_seized_server()
    {
        using var files = new TempDirectory();
        (string socket, int port) = (Path.Combine(files.Path, "socks"), Alone.FreePort());
        await using Browser browser = await Browser.StartAsync($"--proxy-server=socks5://127.0.0.1:{port}");
        await using World world = _world = await World.StartAsync();
        _fleet = await SmallFleet.CreateAsync(world);
        string printed = await Voter.RunAsync("nexaloak dashboard enable");
        var link = new Uri(printed.Split().First(word => word.Contains("#log-in/", StringComparison.Ordinal)));
        Server exit = await world.ServerAsync("n2");
        using VpnClient client = await VpnClient.SubscribeAsync(world, _fleet.Subscription, Voter.Address);
        await Eventually.SucceedsAsync(() => client.TryOpenAsync(link.GetLeftPart(UriPartial.Path)), "the URL opens through the VPN");

        // Chromium runs outside the world's network, and reaches nothing there but the VPN client.
        using ProgramRun inside = world.Start("socat", $"UNIX-LISTEN:{socket},fork", $"TCP:127.0.0.1:{client.Port}");
        using ProgramRun outside = ProgramRun.StartTree(["socat", "-d", "-d", $"TCP-LISTEN:{port},bind=127.0.0.1,fork", $"UNIX:{socket}"]);
        await Eventually.Holds(() => File.Exists(socket) && outside.ErrorText.Contains("listening"), "the port is forwarded");
        _page = new DashboardDriver(browser, 390);
        await _page.OpenAsync(link);

        await AddServerAfterBanAsync(exit);
        await RecoverAtNewAddressAsync(exit);
        await DiscardFailedRolloutAsync();
        await ReplaceLinksAfterSeizureAsync();
    }

    private async Task AddServerAfterBanAsync(Server exit)
    {
        await Voter.RunAsync("nexaloak bans confirm n1");
        await FollowAsync("n1 is banned", "Add your own server");
        await _page.TypeAsync("Name", exit.Name);
        await _page.TapAsync("Create the command");
        await _page.ShowsAsync("Paste this line");
        await exit.RunAsync($"rm nexaloak_*.deb token; {await _page.ReadAsync("document.querySelector('dialog code').textContent")}");
        await _page.AnswerAsync("Close");
        await _world.WaitForDnsAsync("n2");
        await _page.InspectAsync("advice");

        await _page.TapAsync("n1", card: "servers");
        await _page.TapAsync("Clear the ban");
        await _page.AnswerAsync("Clear the ban");
        await _world.WaitForDnsAsync("n1", "n2");
    }

    // The fleet accepts an address only once the server answers there. By then, the server may also have reported it.
    private async Task RecoverAtNewAddressAsync(Server exit)
    {
        await exit.MoveAsync(_fleet.NextAddress());
        await FollowAsync("n2 has crashed", "Set addresses");
        await _page.TypeAsync("n2", exit.Address);
        await exit.BootAsync();
        await _page.AnswerAsync("Save");
        await _world.WaitForDnsAsync("n1", "n2");
    }

    private async Task DiscardFailedRolloutAsync()
    {
        var lenient = new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip };
        JsonNode config = JsonNode.Parse(await Voter.RunAsync("nexaloak vpn show --template"), documentOptions: lenient)!;
        config["outbounds"]!.AsArray().Insert(0, new JsonObject { ["tag"] = "nowhere", ["protocol"] = "blackhole" });
        await Voter.WriteAsync("bad.json", config.ToString());
        await Voter.RunAsync("nexaloak vpn set bad.json --force");

        await ReportsAsync("Rolled back");
        await _fleet.AssertServesAsync(Voter, await _world.ServerAsync("n2"));
        await FollowAsync("Rolled back", "Discard the change");
        await _page.AnswerAsync("Discard");
        await _page.WaitAsync($"{Verdict}.dataset.level !== 'unknown' && !{Verdict}.textContent.includes('Rolled back')");
    }

    private async Task ReplaceLinksAfterSeizureAsync()
    {
        await _page.GoAsync("servers");
        await _page.TapAsync("n2", card: "servers");
        await _page.TapAsync("Use as an entry server");
        await _page.ShowsAsync("The keys that it has held stay valid.");
        await _page.AnswerAsync("Cancel");
        await _page.TapAsync("Remove as compromised…");
        await _page.AnswerAsync("Remove as compromised");
        await _world.WaitForDnsAsync("n1");

        await FollowAsync("had access to users' UUIDs", "Replace links");
        await _page.TapAsync("Preview");
        await _page.AnswerAsync("Replace links: 1 user");
        await FollowAsync("URLs of 1 user are valid until", "REALITY key: Replace");
        await _page.ShowsAsync("1 user");
    }

    private async Task FollowAsync(string problem, string button)
    {
        await ReportsAsync(problem);

        // On the other pages, a phone shows the warning as one line that leads to the overview.
        if (await _page.ReadAsync($"{Verdict}.querySelector('.more') !== null") == "true")
        {
            await _page.TapAsync("Overview", card: "verdict");
            await _page.WaitAsync($"{Verdict}.querySelector('.more') === null");
        }

        await _page.ReadAsync($"{Verdict}.querySelector('details')?.toggleAttribute('open', true)");
        await _page.TapAsync(button, card: "verdict");
        _world.Report($"{problem}: {button}");
    }

    private Task<string> ReportsAsync(string problem) =>
        Eventually.ReadsAsync(() => _page.ReadAsync($"{Verdict}?.textContent"), shown => shown.Contains(problem), problem);
}
