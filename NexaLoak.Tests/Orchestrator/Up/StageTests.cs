using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Up.Stages;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary>The decisions within the stages of <c>nexaloak up</c>.</summary>
public sealed class StageTests
{
    [TestCase(null, "", "", "user1 True")]
    [TestCase("bob", "anna", "anna", "bob True")]
    [TestCase(null, "user1", "", "user1 False")]
    [TestCase(null, "anna bob", "bob", "bob False")]
    [TestCase(null, "anna", "", null)]
    [TestCase(null, "", "user1", null)]
    [TestCase("bob", "anna", "bob", null)]
    public void A_user_is_added_once(string? requested, string existing, string added, string? expected) =>
        Assert.That(
            FirstUser.Choose(requested, Words(existing), Words(added)) is var (name, isNew) ? $"{name} {isNew}" : null,
            Is.EqualTo(expected)
        );

    // v votes, a is admitted, e is an exit node, and x is one that the operator has never given to 'up'.
    [TestCase("v", "")]
    [TestCase("vee", "n2 n3")]
    [TestCase("vaxe", "n4")]
    [TestCase("veeeeee", "n2 n3 n4 n5")]
    [TestCase("vvvvvve", "")]
    public void Three_voters_and_two_spares_are_admitted(string roles, string expected)
    {
        ServerEntry[] servers =
        [
            .. roles.Select(
                (role, index) =>
                    new ServerEntry
                    {
                        Name = $"n{index + 1}",
                        RaftId = (ulong)index + 1,
                        Votes = role == 'v',
                        IsAdmitted = role == 'a',
                    }
            ),
        ];
        string[] candidates = [.. servers.Where((_, index) => roles[index] != 'x').Select(server => server.Name)];
        Assert.That(VoterStage.Choose(servers, candidates).Select(server => server.Name), Is.EqualTo(Words(expected)));
    }

    [TestCase("leader", "^Voters: n1. Automatic .* more servers.$")]
    [TestCase("standby leader", "^Voters: n2. Standby: n1. .*'nexaloak node takeover'.* more servers.$")]
    [TestCase("voter leader voter exit", "^Voters: n1, n2, n3.$")]
    public void The_summary_names_the_roles(string roles, string pattern) =>
        Assert.That(
            FleetRoles.Describe([
                .. Samples.Fleet(1, 2, 3, 4).Status!.Servers!.Zip(Words(roles), (server, role) => server with { Role = role }),
            ]),
            Does.Match(pattern)
        );

    [Test]
    public void The_summary_promises_nothing_of_a_lost_standby()
    {
        IReadOnlyList<ServerStatus> servers = Samples.Fleet(1, 2).Status!.Servers!;
        string summary = FleetRoles.Describe([servers[0], servers[1] with { Role = "standby", State = "crashed" }]);
        Assert.That(summary, Does.Contain("'nexaloak servers remove n2 --delay 0'").And.Not.Contain("takeover"));
    }

    [TestCase("dmxlc3M6Ly9h", true)]
    [TestCase("<a href=\"https://example.com\">", false)]
    [TestCase("", false)]
    public void Only_links_count_as_a_subscription(string body, bool hasLinks) =>
        Assert.That(SubscriptionCheck.LinksIn(Encoding.UTF8.GetBytes(body)), hasLinks ? Is.EqualTo(["vless://a"]) : Is.Empty);

    [Test]
    public async Task An_untrusted_certificate_is_not_blamed_on_the_firewall()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=vpn.example.com", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(99)
        );
        IPEndPoint server = LoopbackPort.Reserve();
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(server, listen => listen.UseHttps(certificate)));
        await using WebApplication site = builder.Build();
        Assert.That(await ProblemAsync(), Does.EndWith("Open the firewall."));

        // An attempt can time out on a loaded machine, so this waits for an answer, as the stage does.
        await site.StartAsync();
        string? problem = null;
        await Eventually.HoldsAsync(
            async () => (problem = await ProblemAsync())?.StartsWith("no answer", StringComparison.Ordinal) != true,
            "the server answers"
        );
        Assert.That(problem, Does.Contain("trusts the authority").And.Not.Contain("firewall"));

        async Task<string?> ProblemAsync()
        {
            var url = new Uri($"https://vpn.example.com:{server.Port}/");
            return (await SubscriptionCheck.FetchAsync(url, server.Address, "Open the firewall.", default)).Problem;
        }
    }

    [Test]
    public void The_end_to_end_check_passes_when_each_inbound_reaches_a_target()
    {
        CheckResult passed = new("a", "http://one/");
        CheckResult failed = new("a", "http://two/", CheckStage.Egress);
        Assert.That(Of(new CheckResult("", CheckResult.Engine), passed with { Stage = CheckStage.Unchecked }), Is.EqualTo("unchecked"));
        Assert.That(Of(passed, failed), Is.EqualTo("passed"));
        Assert.That(Of(passed, failed with { Inbound = "b" }), Is.EqualTo("failed"));

        static string Of(params CheckResult[] results) => EndToEndStatus.Of(new ServerChecks { Results = [.. results] });
    }

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
