using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The customers of a fleet of one survive the loss of the server, and that of the operator's keys.</summary>
[Acceptance]
[Nightly]
public sealed class OnlyServerTests
{
    private const string Page = "guides/backup-and-restore.md";

    private static readonly (string, string) Engine = ("--restore", "--engine-file xray --restore");

    [Test]
    public async Task Customers_keep_their_links_through_a_reinstall_and_through_the_loss_of_the_recovery_file()
    {
        string xray = Prerequisites.Program("xray");
        await using World world = await World.StartAsync();
        Server[] machines = await Task.WhenAll(world.ServerAsync("workstation"), world.ServerAsync("n1"));
        (Server workstation, Server n1) = (machines[0], machines[1]);
        await workstation.InstallAsync();
        await workstation.CopyAsync(xray, "xray");
        await world.FollowAsync("getting-started/first-fleet.md", "up", ("root@203.0.113.2 root@203.0.113.3", "--engine-file xray"));

        // The operator never asks for a backup.
        List<Uri> subscriptions = [];
        foreach (string name in (string[])["ada", "bob", "eve"])
        {
            subscriptions.Add(FirstFleet.SubscriptionIn(await workstation.RunAsync($"nexaloak users add {name}")));
        }

        using VpnClient first = await VpnClient.SubscribeAsync(world, subscriptions[0]);
        using VpnClient last = await VpnClient.SubscribeAsync(world, subscriptions[^1]);
        Assert.That(await last.LoadPageAsync(), Is.EqualTo(n1.Address));
        await n1.WaitForStatusAsync("with all changes");

        await n1.WipeAsync();
        await n1.RunAsync("rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl restart ssh");
        Assert.That(await last.TryLoadPageAsync(), Is.Null);
        ProgramResult refused = await workstation.TryAsync($"nexaloak up --restore root@{n1.Address} --dry-run");
        Assert.That(refused.ErrorText, Does.Contain("ssh-keygen"), refused.AllText);
        await workstation.RunAsync(
            Array.Find(refused.ErrorText.Split('\''), part => part.StartsWith("ssh-keygen", StringComparison.Ordinal))!
        );
        string printed = await world.FollowAsync(Page, "restore-newest", Engine);
        world.Report(printed);
        Assert.That(printed, Does.Match(@"The newest backup is .*\. It is .* old, and has 4 users\."));
        await AssertServedAsync();

        await workstation.RunAsync("rm -r .config/nexaloak");
        refused = await workstation.TryAsync($"nexaloak up root@{n1.Address} --domain {World.Domain} --token-file token");
        world.Report(refused.ErrorText);
        Assert.That(refused.ErrorText, Does.Contain("keep all users").And.Contain("--recovery-file backup.key"));

        // The error's command for emptying the server takes the place of the manual's.
        string reset = refused.Errors.Single(line => line.Contains("archive and empty", StringComparison.Ordinal)).Split(": ", 2)[1];
        await world.FollowAsync(
            Page,
            "lost-recovery-file",
            Engine,
            ("tar -czf nexaloak-old.tar.gz /etc/nexaloak /var/lib/nexaloak", reset)
        );
        await AssertServedAsync();
        await n1.RunAsync("tar -tf nexaloak-[0-9]*.tar.gz | grep backups/");

        async Task AssertServedAsync()
        {
            Assert.That(await Task.WhenAll(first.LoadPageAsync(), last.LoadPageAsync()), Is.All.EqualTo(n1.Address), "the saved links");
            foreach (Uri subscription in subscriptions)
            {
                using VpnClient updated = await VpnClient.SubscribeAsync(world, subscription);
                Assert.That(await updated.LoadPageAsync(), Is.EqualTo(n1.Address));
            }
        }
    }
}
