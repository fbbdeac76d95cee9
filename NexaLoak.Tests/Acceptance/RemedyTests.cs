using System.Text.RegularExpressions;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A server that was set up wrongly is repaired by running the commands that the program prints.</summary>
[Acceptance]
public sealed class RemedyTests
{
    [Test]
    public async Task Doctor_names_what_is_wrong_with_files_copied_by_hand_and_its_remedies_work()
    {
        await using World world = await World.StartAsync();
        Server n1 = await world.ServerAsync("n1");
        await n1.InstallAsync("v2ray");
        await n1.RunAsync($"""
            systemctl enable --now v2ray
            nexaloak init --out fleet --nodes n1={n1.Address} --zone example.com --domain vpn.example.com --token-file token
            cp fleet/n1/* /etc/nexaloak/
            """);

        Assert.That((await n1.TryAsync("systemctl start nexaloak")).ExitCode, Is.Not.Zero);
        Assert.That(await FindingAsync(n1, "wrong", "unit"), Does.Contain("cannot read /etc/nexaloak/node.key").And.Contain("chown"));
        string files = await FindingAsync(n1, "wrong", "files");
        Assert.That(files, Does.Contain("cannot read /etc/nexaloak/node.key"));
        await n1.RunAsync($"{Quoted(files, "chown")} && systemctl restart nexaloak");

        await n1.RunAsync(Quoted(await FindingAsync(n1, "hint", "unit"), "systemctl disable"));
        Assert.That(await n1.RunAsync("ss -Hltn"), Does.Not.Contain(":10086"));

        await n1.WaitAsync("nexaloak status");
        ProgramResult early = await n1.TryAsync("nexaloak vpn example > service.json; nexaloak vpn set service.json");
        await n1.RunAsync($"{Quoted(early.ErrorText, "nexaloak dns certificate")} && nexaloak vpn set service.json");
        Uri link = FirstFleet.SubscriptionIn(await n1.RunAsync("nexaloak users add alice"));

        string data = await FindingAsync(n1, "wrong", "data");
        await n1.RunAsync($"""
            {Quoted(data, "systemctl stop")}
            sed -i 's|"data"|"/var/lib/nexaloak"|' /etc/nexaloak/nexaloak.json
            {Quoted(data, "systemctl start")}
            """);
        await n1.WaitAsync("nexaloak doctor");

        Assert.That((await n1.TryAsync("nexaloak install fleet/n1")).ErrorText, Does.Contain("this server is or was a member of a fleet"));
        string recovered = await n1.RunAsync("systemctl stop nexaloak; nexaloak recover --config /etc/nexaloak --yes-i-lost-the-quorum");
        await n1.RunAsync(Quoted(recovered, "chown"));
        await world.WaitForDnsAsync("n1");
        using VpnClient client = await VpnClient.SubscribeAsync(world, link);
        Assert.That(await client.LoadPageAsync(), Is.EqualTo(n1.Address));
    }

    private static async Task<string> FindingAsync(Server server, string state, string check) =>
        Find((await server.TryAsync("nexaloak doctor")).Text, $"(?m)^{state} +{check} +(.*)");

    private static string Quoted(string message, string start) => Find(message, $"'({start}[^']*)'");

    private static string Find(string text, string pattern)
    {
        Assert.That(text, Does.Match(pattern));
        return Regex.Match(text, pattern).Groups[1].Value;
    }
}
