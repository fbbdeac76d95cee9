using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dns;

/// <summary><c>nexaloak dns</c> as an operator uses it, on a running node and an emulated Cloudflare.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
public sealed class DnsCommandTests
{
    private const string Own = "127.0.0.1";

    [Test]
    [Long]
    public async Task A_domain_with_records_made_by_hand_comes_to_the_fleet_and_is_left_again()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        await AddAsync(cloud, "A", Own, "first \\u001b[31m[bold]server");
        await AddAsync(cloud, "A", "198.51.100.7", "website");
        EmulatedRecord stranger = cloud.Records[1];
        using var vpn = new TcpListener(IPAddress.Loopback, 0);
        vpn.Start();
        using var files = new FleetFiles(plan => Alone.Reaching(cloud, plan) with { VpnPort = ((IPEndPoint)vpn.LocalEndpoint).Port });
        using (ProgramRun node = files.Serve())
        {
            ProgramResult found = await UntilAsync(
                files, result => result.Output.Any(line => line.Contains(Own, StringComparison.Ordinal)), "adopt", "--dry-run");
            Assert.That(found.Output,
                Has.Some.EqualTo($"  vpn.example.com A {Own} (n1, comment \"first  [31m[bold]server\" (will be replaced))"));
            Assert.That(found.Output, Has.None.Contains(stranger.Content));
            Assert.That(cloud.Records, Has.All.Property("Comment").Not.StartsWith("nexaloak:"), "a dry run changes nothing");

            Assert.That((await DnsAsync(files, "adopt")).Output[0], Is.EqualTo("1 record now belongs to the fleet:"));
            Assert.That((await DnsAsync(files, "adopt")).Output[0], Does.Contain("nothing to adopt"));
            Assert.That(cloud.Records[0].Comment, Does.StartWith("nexaloak:c1:n1:t"));
            Assert.That(cloud.Records[1], Is.EqualTo(stranger));
            Assert.That((await DnsAsync(files, "retire", "vpn.example.com")).Errors[0], Does.Contain("is the primary name"));
            Assert.That(await node.TerminateAsync(), Is.Zero);
        }

        files.Edit(root => root["dns"]!["domain"] = "go.example.com");
        using ProgramRun renamed = files.Serve();
        await Eventually.Holds(() => cloud.Records.Any(record => record.Name == "go.example.com"), "the new name shows the server");
        Assert.That(cloud.Records, Has.Length.EqualTo(3), "the old name still does");

        ProgramResult retired = await UntilAsync(files, result => result.ExitCode == 0, "retire", "VPN.example.com.");
        Assert.That(retired.Output[0], Is.EqualTo("The fleet's records at vpn.example.com are deleted, and the name is no longer served."));
        Assert.That(
            cloud.Records.Select(record => (record.Name, record.Content)), Is.EquivalentTo([(stranger.Name, stranger.Content), ("go.example.com", Own)]));
        Assert.That(await renamed.TerminateAsync(), Is.Zero);
    }

    [Test]
    [Long]
    public async Task A_CNAME_in_the_way_is_named_where_the_operator_looks()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        await AddAsync(cloud, "CNAME", "lb.example.net", "");
        using var vpn = new TcpListener(IPAddress.Loopback, 0);
        vpn.Start();
        using var files = new FleetFiles(plan => Alone.Reaching(cloud, plan) with { VpnPort = ((IPEndPoint)vpn.LocalEndpoint).Port });
        using ProgramRun node = files.Serve();

        const string Remedy = "the CNAME record of vpn.example.com to lb.example.net conflicts with it. Delete that record in the zone "
            + "example.com";
        await Eventually.HoldsAsync(
            async () => (await ProgramRun.RunAsync("status", "--json", "--config", files.Config)).Output
                .Any(line => line.Contains(Remedy, StringComparison.Ordinal)),
            "the status names the record");
        await Eventually.Holds(() => node.Output.Any(line => line.Contains(Remedy, StringComparison.Ordinal)), "the log names the record");
        Assert.That(await node.TerminateAsync(), Is.Zero);
    }

    [TestCase("'remove'. See 'nexaloak dns remove --help'.", 2, "remove")]
    [TestCase(
        "'--force' is not a command or option of nexaloak dns adopt. An example is 'nexaloak dns adopt --dry-run'. "
            + "See 'nexaloak dns adopt --help'.",
        2, "adopt", "--force")]
    [TestCase("no node runs on this data directory. Start it with 'systemctl start nexaloak' "
        + "or, without the package, 'nexaloak node serve --config FILE'.", 1, "adopt")]
    public async Task A_mistake_is_answered_in_one_line(string answer, int exitCode, params string[] arguments)
    {
        using var files = new FleetFiles();
        ProgramResult result = await DnsAsync(files, arguments);
        Assert.That(result.Errors, Has.Count.EqualTo(1));
        Assert.That(result.Errors[0], Does.EndWith(answer));
        Assert.That(result.ExitCode, Is.EqualTo(exitCode));
    }

    private static Task<ProgramResult> DnsAsync(FleetFiles files, params string[] arguments) =>
        ProgramRun.RunAsync(["dns", .. arguments, "--config", files.Config]);

    // The fleet agrees on what its nodes can do, and looks at the domain, shortly after its start.
    private static async Task<ProgramResult> UntilAsync(FleetFiles files, Func<ProgramResult, bool> holds, params string[] arguments)
    {
        ProgramResult? last = null;
        await Eventually.HoldsAsync(
            async () => holds(last = await DnsAsync(files, arguments)), $"'nexaloak dns {string.Join(' ', arguments)}' does what it shall");
        return last!;
    }

    private static async Task AddAsync(CloudflareEmulator cloud, string type, string content, string comment)
    {
        using var http = new HttpClient { BaseAddress = cloud.ApiBaseAddress };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", cloud.Token);
        using var body = new StringContent(
            $$"""{"type":"{{type}}","name":"vpn.example.com","ttl":1,"content":"{{content}}","comment":"{{comment}}"}""");
        using HttpResponseMessage answer = await http.PostAsync($"zones/{cloud.ZoneId}/dns_records", body);
        Assert.That(answer.IsSuccessStatusCode, Is.True);
    }
}
