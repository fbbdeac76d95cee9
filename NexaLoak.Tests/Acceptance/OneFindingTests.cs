using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Demo.Chaos.World;
using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>
/// Ten causes, one after another on a default fleet. Each gives one finding, whose remedy repairs it. With three servers, n2 has the fault
/// and n1 is asked. NEXALOAK_CAUSES selects causes by a regular expression.
/// </summary>
[FaultCampaign]
[TestFixture(1)]
[TestFixture(3)]
public sealed class OneFindingTests(int servers)
{
    private const string Data = "/var/lib/nexaloak";
    private const string Key = "/etc/nexaloak/own.pem";

    private World _world = null!;
    private SmallFleet _fleet = null!;

    private Server Asked => _fleet.Servers[0];

    private Server Victim => _fleet.Servers[servers == 1 ? 0 : 1];

    [Test]
    public async Task Each_cause_gives_one_finding_whose_remedy_repairs_it()
    {
        await using World world = _world = await World.StartAsync();
        _fleet = await SmallFleet.CreateAsync(world);
        while (_fleet.Servers.Count < servers)
        {
            await _fleet.GrowAsync();
        }

        await Victim.RunAsync("apt-get install -qq nftables haproxy; systemctl disable --now haproxy");
        await Asked.WaitForStatusAsync("All well");
        List<string> table = ["| cause | first symptom after | named after | findings | absorbed | repaired after | finding |"];
        List<string> errors = [];
        string chosen = Environment.GetEnvironmentVariable("NEXALOAK_CAUSES") ?? "";
        foreach (CauseTrial trial in Trials().Where(trial => Regex.IsMatch(trial.Name, chosen)))
        {
            (string row, string[] wrong) = await trial.RunAsync(Asked);
            world.Report(string.Join('\n', [row, .. wrong]));
            table.Add(row);
            errors.AddRange(wrong);
            await Asked.WaitForStatusAsync("All well");
        }

        await TestContext.Out.WriteLineAsync(string.Join('\n', table));
        Assert.That(errors, Is.Empty);
        await _fleet.AssertServesAsync(_fleet.Servers);

        await Victim.RunAsync("kill -STOP $(pgrep -f 'nexaloak(.dll)? site ')");
        await Asked.WaitAsync("nexaloak alerts history | grep 'The site failed: It did not answer'");
    }

    // A server waits twice as long for its return after each loss. The repair of the certificate takes longest, so it comes first.
    private CauseTrial[] Trials() =>
        [
            new(
                "expired certificate",
                ExpireCertificateAsync,
                "The certificate for.*'(nexaloak dns certificate enable --agree)'",
                Asked.RunAsync
            ),
            new("taken port", TakePortAsync, "already in use.*'(systemctl disable --now haproxy.service)'", Victim.RunAsync),
            new("dead token", RevokeTokenAsync, "'(nexaloak secrets set cloudflare)'", SetTokenAsync),
            new("wrong clock", SetClockAheadAsync, "The clock of.*'(timedatectl set-ntp true)'", SetClockAsync),
            new("stopped engine", () => Asked.RunAsync($"nexaloak vpn stop {Victim.Name}"), "'(nexaloak vpn start n.)'", Asked.RunAsync),
            new(
                "closed firewall",
                () => DropAsync("input", "tcp dport 443"),
                "Run '(nexaloak doctor)' there for the command that opens it",
                OpenPortAsync
            ),
            new(
                "blocked egress",
                () => DropAsync("output", "oif eth0 tcp dport 80"),
                "Run '(curl -v [^']*)' on.*allow outgoing connections",
                curl => AllowOutputAsync($"{curl} --max-time 5")
            ),
            servers == 1
                ? new(
                    "broken resolver",
                    () => DropAsync("output", "oif eth0 th dport 53"),
                    "Run '(getent hosts [^']*)' on.*allow outgoing port 53",
                    AllowOutputAsync
                )
                : new(
                    "stopped node",
                    () => Victim.RunAsync("systemctl stop nexaloak"),
                    "'(systemctl restart nexaloak)' on n2",
                    Victim.RunAsync
                ),
            new("full disk", FillDiskAsync, "The disk of.*'(du [^']*)'", du => Victim.RunAsync($"rm \"$({du} | cut -f2 | grep fill)\"")),
            new("unreadable key", LoseKeyAsync, "would not start again.*'(chown [^']*)'", Victim.RunAsync),
        ];

    private async Task OpenPortAsync(string doctor) =>
        await Victim.RunAsync(Regex.Match((await Victim.TryAsync(doctor)).Text, "'(nft insert [^']*)'").Groups[1].Value);

    // The advised command must show the fault, and then its repair.
    private Task<string> AllowOutputAsync(string test) =>
        Victim.RunAsync($"if {test}; then exit 1; fi; nft delete table inet fault; {test}");

    private Task<string> DropAsync(string hook, string match) =>
        Victim.RunAsync(
            $$"""
            nft 'add table inet fault; delete table inet fault'
            nft 'add table inet fault; add chain inet fault filter { type filter hook {{hook}} priority 0; }'
            nft add rule inet fault filter {{match}} drop
            """
        );

    private async Task TakePortAsync()
    {
        await Victim.RunAsync(
            "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=blog.example.net -keyout /etc/haproxy/site.key -out /etc/haproxy/site"
        );
        await Victim.WriteAsync(
            "/etc/haproxy/haproxy.cfg",
            """
            global
                maxconn 100
            frontend blog
                mode http
                timeout client 9s
                bind :443 ssl crt /etc/haproxy/site
                http-request return status 200

            """
        );
        await Victim.RunAsync(
            "systemctl stop nexaloak-data-plane.socket nexaloak-data-plane; systemctl start haproxy nexaloak-data-plane.socket"
        );
    }

    private Task RevokeTokenAsync() => ControlCloudflareAsync("-d", """{ "kind": "revoke-token", "count": null }""");

    // The emulator has one token, which stands for the new one too.
    private async Task SetTokenAsync(string command)
    {
        await ControlCloudflareAsync("-X", "DELETE");
        await Asked.RunAsync($"{command} <token");
    }

    private async Task ControlCloudflareAsync(params string[] options)
    {
        string token = (await _world.RunAsync("cat", $"{World.Files}/token")).Trim();
        await _world.RunAsync([
            "curl",
            "-fsS",
            "-H",
            $"Authorization: Bearer {token}",
            .. options,
            "http://127.0.0.1:8080/emulator/faults",
        ]);
    }

    // A container shares the host's clock, so only the node gets a wrong one, and a script stands in for timedatectl.
    // The only voter boots with it, so that the fleet adopts the wrong time.
    private async Task SetClockAheadAsync()
    {
        Prerequisites.Require(ChaosFleet.FakeTime is not null, "libfaketime", "libfaketime is not installed.");
        await Victim.CopyAsync(ChaosFleet.FakeTime!, "/opt/faketime.so");
        await Victim.WriteAsync("/usr/local/bin/timedatectl", "#!/bin/sh\necho +0 >/opt/clock\n");
        await Victim.WriteAsync(
            "/etc/systemd/system/nexaloak.service.d/clock.conf",
            """
            [Service]
            Environment=LD_PRELOAD=/opt/faketime.so FAKETIME_TIMESTAMP_FILE=/opt/clock FAKETIME_CACHE_DURATION=1
            Environment=FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1
            """
        );
        await Victim.RunAsync(
            "chmod +x /usr/local/bin/timedatectl; echo +0 >/opt/clock; systemctl daemon-reload; systemctl restart nexaloak"
        );
        await Victim.WaitForStatusAsync("All well");
        await Asked.WaitForStatusAsync("All well");
        await Victim.RunAsync(servers == 1 ? "echo +400d >/opt/clock; systemctl restart nexaloak" : "echo +400d >/opt/clock");
    }

    private Task<string> SetClockAsync(string command) =>
        Victim.RunAsync(servers == 1 ? $"{command}; systemctl restart nexaloak" : command);

    // The operator's own certificate, which nothing renews. The status warns of it at once, and it expires while the trial watches.
    private async Task ExpireCertificateAsync()
    {
        string pem = await _world.RunAsync("cat", $"{World.Files}/apis.crt", $"{World.Files}/apis.crt.key");
        using var authority = X509Certificate2.CreateFromPem(pem, pem);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={World.Domain}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(World.Domain);
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset end = DateTimeOffset.UtcNow.AddSeconds(30 + (30 * servers));
        using X509Certificate2 certificate = request.Create(authority, authority.NotBefore, end, [1]);
        await Asked.WriteAsync("own.pem", $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        await Asked.RunAsync("nexaloak dns certificate disable; nexaloak secrets set domain-tls <own.pem");
        await Task.Delay(TimeSpan.FromTicks(Math.Max(0, (end - DateTimeOffset.UtcNow).Ticks)));
    }

    private async Task FillDiskAsync()
    {
        await Victim.RunAsync(
            $"""
            systemctl stop nexaloak
            cp -a {Data} data
            mount -t tmpfs -o size=500m tmpfs {Data}
            cp -a data/. {Data}
            systemctl restart 'nexaloak-*.path' # They watch the directory that is now covered.
            systemctl start nexaloak
            """
        );
        await Victim.WaitForStatusAsync("All well");
        await Asked.WaitForStatusAsync("All well");
        await Victim.RunAsync($"! cat /dev/zero >{Data}/fill");
    }

    private async Task LoseKeyAsync()
    {
        await Task.WhenAll(
            _fleet.Servers.Select(server => server.RunAsync($"install -o nexaloak -m 600 $(ls -t /run/nexaloak/tls-*.pem | head -1) {Key}"))
        );
        await Asked.RunAsync($$"""nexaloak vpn show --template | sed 's|${tls}|{{Key}}|' >own.json""");
        await Asked.RunAsync("nexaloak vpn set own.json; nexaloak vpn rollout --wait");
        await Asked.WaitForStatusAsync("All well");
        await Victim.RunAsync($"chown root {Key}");
    }
}
