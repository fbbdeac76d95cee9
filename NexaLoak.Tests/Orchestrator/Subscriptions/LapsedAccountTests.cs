using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>What the subscription of a customer who cannot connect contains.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class LapsedAccountTests
{
    private const long Now = FleetBuilder.Time;
    private const long Day = TimeSpan.MillisecondsPerDay;
    private const string Credential = "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11";

    [Test]
    public void Every_link_stays_and_the_reason_comes_last([Values] bool isExpired)
    {
        string[] before = Links(Ask("links", user => user));

        Subscription lapsed = Ask("links", user => isExpired ? Expired(user) : user with { UsedUpUntilUnixMs = long.MaxValue });

        string reason = isExpired ? "expired" : "used up";
        Assert.That(Links(lapsed)[..^1], Is.EqualTo(before));
        Assert.That(Uri.UnescapeDataString(Links(lapsed)[^1]), Does.Contain("@127.0.0.1:1").And.Contain(reason));
        Assert.That(Decode(lapsed.Headers["announce"]["base64:".Length..]), Does.Contain(reason));
    }

    [TestCase("xray")]
    [TestCase("sing-box")]
    public void A_profile_keeps_its_groups_and_the_notice_is_in_none_of_them(string form)
    {
        string[] before = Groups(Ask(form, user => user));

        string[] lapsed = Groups(Ask(form, Expired));

        Assert.That(lapsed.Except(before), Has.One.Items.And.One.Contains("This account expired"));
        Assert.That(before, Is.SubsetOf(lapsed).And.Not.Empty);

        string[] Groups(Subscription answer) =>
            JsonNode.Parse(answer.Body) is var root && root is JsonArray configs
                ? [.. configs.Select(config => config!.ToJsonString())]
                : [.. root!["outbounds"]!.AsArray().Where(one => $"{one!["type"]}" == "urltest").Select(group => group!.ToJsonString())];
    }

    [Test]
    public void A_disabled_or_long_lapsed_user_gets_no_server(
        [Values("links", "xray", "sing-box", "clash")] string form,
        [Values] bool isOff
    )
    {
        Subscription answer = Ask(form, user =>
            isOff ? Expired(user) with { IsOff = true } : user with { ExpiresUnixMs = Now - (30 * Day) }
        );

        Assert.That(form == "links" ? Decode(answer.Body) : answer.Body, Does.Not.Contain(Credential).And.Contain("127.0.0.1"));
    }

    [Test]
    public void A_lapsed_user_learns_no_private_server()
    {
        string hidden = "";

        string[] active = Hosts(Ask("links", user => user, GivePrivateServer));
        string[] lapsed = Hosts(Ask("links", Expired, GivePrivateServer));

        Assert.That(active, Does.Contain(hidden));
        Assert.That(lapsed.Except(["127.0.0.1"]), Is.Not.Empty.And.Not.Contain(hidden));

        FleetData GivePrivateServer(FleetData fleet)
        {
            hidden = fleet.Nodes["n5"].Address;
            var given = new GivenAddressRecord
            {
                Address = hidden,
                Grants =
                {
                    new GrantRecord
                    {
                        First = 1,
                        End = 2,
                        SinceUnixMs = Now,
                    },
                },
            };
            return fleet with { Containment = (FleetContainment.None with { Version = 1, AllowsDomain = true }).With([given]) };
        }

        static string[] Hosts(Subscription answer) =>
            [.. Links(answer).Where(link => link.StartsWith("vless:", StringComparison.Ordinal)).Select(link => new Uri(link).Host)];
    }

    private static FleetUser Expired(FleetUser user) => user with { ExpiresUnixMs = Now - (29 * Day) };

    private static string Decode(string text) => Encoding.UTF8.GetString(Convert.FromBase64String(text));

    private static string[] Links(Subscription answer) => Decode(answer.Body).Split('\n');

    private static Subscription Ask(string form, Func<FleetUser, FleetUser> change, Func<FleetData, FleetData>? prepare = null)
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        fleet.Reset(data => (prepare?.Invoke(data) ?? data) with { Users = data.Users.Set(change(data.Users.Users["anna"])) });
        return voter.Subscribe(new SubscriptionQuery(FuzzFleet.Token) { Form = form })!;
    }
}
