using System.Diagnostics;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The install script on an empty server, with what other supported systems do differently.</summary>
[Acceptance]
[FaultCampaign]
[Parallelizable(ParallelScope.All)]
public sealed class OneLineTests
{
    private const string Page = "getting-started/first-fleet.md";

    // The server can't log in to itself, and has no package but the release's.
    private const string Empty = """
        rm nexaloak_*.deb /etc/apt/apt.conf.d/90assume-yes
        mv .ssh/id_ed25519 fleet.key
        sed -i /DEBIAN_FRONTEND/d /etc/environment
        """;

    private const string Ubuntu2204 = "rm /usr/lib/ssl/cert.pem; printf 'ID=ubuntu\\nVERSION_ID=22.04\\n' >/etc/os-release";

    // Its coreutils can't install from a pipe onto an existing file.
    private const string Ubuntu2510 = """
        printf 'ID=ubuntu\nVERSION_ID=25.10\n' >/etc/os-release
        printf '#!/bin/bash\n[[ "$*" != */dev/stdin* || ! -e "${!#}" ]] && exec /usr/bin/install "$@"\n' >/usr/local/bin/install
        chmod +x /usr/local/bin/install
        """;

    private const string OracleFirewall = """
        apt-get install -qq -y iptables
        iptables -A INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT
        iptables -A INPUT -i lo -j ACCEPT
        iptables -A INPUT -p tcp --dport 22 -j ACCEPT
        iptables -A INPUT -j REJECT --reject-with icmp-host-prohibited
        """;

    private static string PromptingLine => Manual.Procedure(Page, "one-line", ("RELEASES", Releases.Page)).Single().Text.Trim();

    /// <summary>The manual's line for a shell without a terminal.</summary>
    internal static string Line => $"{PromptingLine} --token-file token";

    [Test]
    public async Task One_line_serves_a_client_and_a_second_run_keeps_the_fleet()
    {
        await using World world = await World.StartAsync();
        await Releases.PublishNexaLoakAsync(world, await Releases.PublishXrayAsync(world));
        Server server = await world.ServerAsync("n1");
        await server.RunAsync($"{Empty}\n{Ubuntu2204}\n{OracleFirewall}");
        await server.AddIpv6Async("2001:db8:1::1");
        await AssertRefusedAsync(server, "fail on TCP ports 443, 7400, 7401");
        await world.FollowAsync(Page, "open-ports");

        (_, string printed) = await FollowManualAsync(world);

        Assert.That(printed.TrimEnd().Split('\n')[^2], Does.Contain("█"), "the QR code comes last");
        Assert.That(printed, Does.Contain("This server holds the key of the fleet's CA").And.Not.Contain("no server has"));
        await world.WaitForIpv6Async("2001:db8:1::1");

        Assert.That(await server.RunAsync("nexaloak secrets list"), Does.Contain("ca-key-on-n1"));
        await server.WaitAsync("test ! -e /etc/nexaloak/cloudflare.token");

        const string DescribeNode = "systemctl show --property=MainPID nexaloak; sha256sum /etc/nexaloak/*; pgrep -x xray";
        string before = await server.RunAsync(DescribeNode);
        Assert.That(FirstFleet.SubscriptionIn(await server.RunAsync(Line)), Is.EqualTo(FirstFleet.SubscriptionIn(printed)));
        Assert.That(await server.RunAsync(DescribeNode), Is.EqualTo(before));
    }

    [Test]
    public async Task Another_Xray_is_refused_and_the_server_then_resumes_and_adds_others()
    {
        await using World world = await World.StartAsync(debian13: "n1");
        await Releases.PublishXrayAsync(world);
        await Releases.PublishNexaLoakAsync(world, xrayChecksum: null);
        Server[] servers = await Task.WhenAll(FirstFleet.Servers.Select(world.ServerAsync));
        await Task.WhenAll(servers.Select((server, index) => server.AddIpv6Async($"2001:db8:1::{index + 1}")));
        await Task.WhenAll(servers.Select(server => server.RunAsync(Empty)));
        await servers[2].RunAsync("apt-get install -qq -y iptables; ip6tables -A INPUT -p tcp -j REJECT");
        Server first = servers[0];
        await first.RunAsync("printf 'ID=ubuntu\\nVERSION_ID=20.04\\n' >/etc/os-release");
        await AssertRefusedAsync(first, "Debian 12 or Ubuntu 22.04");
        await first.RunAsync(Ubuntu2510);

        // In a terminal, the line prompts for what it lacks.
        ProgramResult refused = await first.TryAsync(
            $$"""
            await() { until grep -qsE "$1|Script done" terminal; do sleep 0.2; done; }
            { await 'API token:'; cat token; await 'y/N'; echo y; await 'Script done'; } |
                script --flush --return --command '{{PromptingLine.Replace(" --agree", "", StringComparison.Ordinal)}}' terminal
            """
        );

        Assert.That(refused.ExitCode, Is.EqualTo(1), refused.AllText);
        Assert.That(refused.Text, Does.Contain("[y/N]").And.Contain("but the tested release has").And.Contain("--allow-v2ray"));
        Assert.That((await first.TryAsync("command -v v2ray || pgrep -x xray")).ExitCode, Is.EqualTo(1));

        // As after a first start that failed, the next run replaces the token.
        await first.RunAsync("systemctl stop nexaloak; rm .config/nexaloak/fleets/*/founded; echo wrong >/etc/nexaloak/cloudflare.token");
        await first.CopyAsync(Prerequisites.Program("xray"), "xray");
        Uri subscription = FirstFleet.SubscriptionIn(await first.RunAsync($"{Line} --engine xray"));
        await first.WaitAsync("test ! -e /etc/nexaloak/cloudflare.token");
        await first.RunAsync("mv fleet.key .ssh/id_ed25519");

        string printed = await first.RunAsync($"nexaloak up root@{servers[1].Address} root@{servers[2].Address} --domain {World.Domain}");

        Assert.That(printed, Does.Contain("Voters: n1, n2, n3.").And.Contain("2001:db8:1::3 is left out").And.Contain("This server holds"));
        await FirstFleet.AssertServesAsync(world, subscription, FirstFleet.Servers);
        await world.WaitForIpv6Async("2001:db8:1::1", "2001:db8:1::2");
    }

    /// <summary>Runs the manual's line on <c>n1</c>, and returns the time until a client is served, with the output.</summary>
    internal static async Task<(TimeSpan Elapsed, string Printed)> FollowManualAsync(World world)
    {
        long began = Stopwatch.GetTimestamp();
        string printed = await (await world.ServerAsync("n1")).RunAsync($"set -o pipefail; {Line}");
        using VpnClient client = await VpnClient.SubscribeAsync(world, FirstFleet.SubscriptionIn(printed));
        Assert.That((await client.LoadPageAsync(), client.UsesReality), Is.EqualTo(("203.0.113.1", true)));
        TimeSpan elapsed = Stopwatch.GetElapsedTime(began);
        world.Report($"a client is served {elapsed.TotalSeconds:0} s after the line started");
        return (elapsed, printed);
    }

    // The script's temporary directory changes the time of /var/lib.
    private static async Task AssertRefusedAsync(Server server, string cause)
    {
        const string Describe = $"{{ {UpTests.DescribeMachine}\nip -brief link; }} | sed -E 's|^(/var/lib) .*|\\1|'";
        string before = await server.RunAsync(Describe);

        ProgramResult result = await server.TryAsync(Line);

        Assert.That((result.ExitCode, result.ErrorText.Contains(cause, StringComparison.Ordinal)), Is.EqualTo((1, true)), result.AllText);
        Assert.That(await server.RunAsync(Describe), Is.EqualTo(before));
    }
}
