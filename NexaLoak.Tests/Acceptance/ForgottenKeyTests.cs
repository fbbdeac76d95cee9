using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The keys on the server that ran the install line.</summary>
[Acceptance]
[Nightly]
public sealed class ForgottenKeyTests
{
    private const string Fleet = $"/root/.config/nexaloak/fleets/{World.Domain}";
    private const string HasNoCopy =
        "! grep -rlFf token /etc /root/.config /var/lib/nexaloak /var/log /run/nexaloak /tmp /dev/shm | grep .";

    [Test]
    public async Task The_token_is_deleted_the_status_reminds_and_a_purge_names_the_rest()
    {
        await using World world = await World.StartAsync();
        await Releases.PublishNexaLoakAsync(world, xrayChecksum: null);
        Server server = await world.ServerAsync("n1");
        await server.CopyAsync(Prerequisites.Program("xray"), "xray");

        Assert.That(await server.RunAsync($"{OneLineTests.Line} --engine xray"), Does.Contain("Delete /root/token"));
        await server.WaitAsync(HasNoCopy);

        // Earlier versions left this file.
        await server.RunAsync(
            "systemctl stop nexaloak; install -o nexaloak token /etc/nexaloak/cloudflare.token; systemctl start nexaloak"
        );
        await server.WaitAsync(HasNoCopy);
        await server.RebootAsync();

        await server.WaitForStatusAsync("The recovery file may exist only on n1");
        await world.FollowAsync("guides/backup-and-restore.md", "recovery-saved");
        await server.WaitForStatusAsync("All well");

        string printed = await server.RunAsync("apt-get purge nexaloak");
        Assert.That(printed, Does.Contain($"{Fleet}/recovery.pem").And.Contain($"{Fleet}/ca.key").And.Contain("/root/token"));
        await server.RunAsync($"test -s {Fleet}/recovery.pem; test ! -e {Fleet}/n1/cloudflare.token; test ! -e /etc/nexaloak");
    }
}
