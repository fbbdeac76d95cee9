using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>What <c>test.sh</c> does to a contributor's machine with systemd when it installs programs.</summary>
[Acceptance]
public sealed class TestProgramsTests
{
    private const string States = """
        for unit in haproxy v2ray ufw; do echo "$(systemctl is-enabled $unit) $(systemctl is-active $unit)"; done | sort -u
        """;

    [Test]
    public async Task Their_services_stay_stopped_and_disabled_even_after_an_upgrade()
    {
        using var directory = new TempDirectory();
        string scripts = Path.Combine(directory.Path, "scripts.tar");
        await ProgramRun.CheckAsync("tar", "-cf", scripts, "-C", Repository.Root, ".ci/phases", ".ci/no-services");
        await using World world = await World.StartAsync();
        Server machine = await world.ServerAsync("n1");
        await machine.CopyAsync(scripts, "/root/scripts.tar");

        await machine.RunAsync("tar -xf scripts.tar; . .ci/phases; require haproxy v2ray ufw");
        Assert.That(await machine.RunAsync(States), Is.EqualTo("disabled inactive\n"));

        await machine.RunAsync("apt-get install --reinstall haproxy v2ray ufw");
        Assert.That(await machine.RunAsync(States), Is.EqualTo("disabled inactive\n"));
    }
}
