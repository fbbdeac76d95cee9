using System.Text.RegularExpressions;
using NexaLoak.Tests.Orchestrator;
using NexaLoak.Tests.Orchestrator.Dashboard;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>What the dashboard starts, on real servers: Chromium uses the admin URL of a fleet that <c>up</c> has created.</summary>
[Acceptance]
[Nightly]
public sealed partial class DashboardFleetTests
{
    private const string IsUpgraded = "grep -x 'ok 9.2' /var/lib/nexaloak/upgrade/outcome";

    [Test]
    public async Task A_user_connects_a_server_joins_by_the_pasted_line_and_the_fleet_upgrades()
    {
        using var files = new TempDirectory();
        await using Browser browser = await Browser.StartAsync();
        await using World world = await World.StartAsync();
        Server[] machines = await Task.WhenAll(((string[])["workstation", "n1", "n2"]).Select(world.ServerAsync));
        (Server workstation, Server n1, Server n2) = (machines[0], machines[1], machines[2]);
        await workstation.InstallAsync();
        var fleet = new UpFleet(world, workstation, [n1]);
        await fleet.PublishXrayAsync();
        await workstation.RunAsync(fleet.Command);
        var link = new Uri(LoginLink().Match(await workstation.RunAsync("nexaloak dashboard enable --allow-scripts")).Value);
        string[] curl = ["curl", "-fsS", "--cacert", $"{World.Files}/ca.crt", "--resolve", $"{link.Host}:443:{n1.Address}"];
        await Eventually.SucceedsAsync(
            () => world.TryAsync([.. curl, $"{link.GetLeftPart(UriPartial.Path)}dashboard/page.js"]),
            "the URL works"
        );

        // Chromium runs outside the world's network.
        (string socket, int port) = (Path.Combine(files.Path, "https"), Alone.FreePort());
        using ProgramRun inside = world.Start("socat", $"UNIX-LISTEN:{socket},fork", $"TCP:{n1.Address}:443");
        using ProgramRun outside = ProgramRun.StartTree(["socat", "-d", "-d", $"TCP-LISTEN:{port},bind=127.0.0.1,fork", $"UNIX:{socket}"]);
        await Eventually.Holds(() => File.Exists(socket) && outside.ErrorText.Contains("listening"), "the port is forwarded");
        var page = new DashboardDriver(browser, 390);
        await page.OpenAsync(new UriBuilder(link) { Port = port }.Uri);

        await page.GoAsync("users");
        await page.TapAsync("Add a user");
        await page.TypeAsync("Name", "bob");
        await page.AnswerAsync("Add");
        await page.ShowsAsync("Copy subscription");
        var subscription = new Uri(await page.ReadAsync("document.querySelector('.links code').textContent"));
        using VpnClient client = await VpnClient.SubscribeAsync(world, subscription, n1.Address);
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n1.Address));

        await page.GoAsync("servers");
        await page.TapAsync("Add your own server");
        await page.TypeAsync("Name", n2.Name);
        await page.TapAsync("Create the command");
        await page.ShowsAsync("Paste this line");
        await n2.RunAsync($"rm nexaloak_*.deb token; {await page.ReadAsync("document.querySelector('dialog code').textContent")}");
        await page.AnswerAsync("Close");
        await FirstFleet.AssertServesAsync(world, subscription, n1.Name, n2.Name);

        string package = Path.Combine(files.Path, "nexaloak_9.2_amd64.deb");
        await world.RunAsync(
            "sh",
            "-c",
            $"{World.Script("server")} ssh {workstation.Address} 'cat {await workstation.RepackAsync("9.2")}' >{package}"
        );
        await page.GoAsync("settings");
        await page.TapAsync("Upload a package");
        await page.AttachAsync("Debian package", package);
        await page.TapAsync("Install");
        await n2.WaitAsync("grep 'nexaloak.* 9.2' /var/log/dpkg.log");
        await n2.WaitAsync(IsUpgraded);
        await n1.WaitAsync(IsUpgraded);
        await page.TapAsync("Finish");
        await page.AnswerAsync("Finish");
        await page.ShowsAsync("No upgrade is under way.");
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n1.Address));
    }

    [GeneratedRegex(@"https://\S+#log-in/\S+")]
    private static partial Regex LoginLink();
}
