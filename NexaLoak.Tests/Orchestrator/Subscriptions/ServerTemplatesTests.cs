using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>A voter's cached entries never mix up users or outlive the VPN config.</summary>
internal sealed class ServerTemplatesTests
{
    private const string Config = """
        { "inbounds": [
          { "port": 1111, "protocol": "vmess", "settings": { "clients": [{ "id": "${user}" }] } },
          { "port": 2222, "protocol": "vmess", "settings": { "clients": [{ "id": "${user:staff}" }] } }] }
        """;

    [Test]
    public void Entries_follow_the_credentials_the_groups_and_the_config()
    {
        using var fuzz = new FuzzFleet();
        using var voter = new FuzzVoter(fuzz);
        var templates = new ServerTemplates(voter.Configurator, FuzzFleet.Self.Domain, fuzz.Time);
        var anna = new FleetUser
        {
            Name = "anna",
            Number = 1,
            Id = "a",
        };

        Assert.That(Entries(anna with { Groups = "staff" }, Config), Is.EqualTo(["a:1111", "a:2222"]));
        Assert.That(Entries(anna, Config), Is.EqualTo(["a:1111"]));
        Assert.That(Entries(anna with { Credentials = ProtocolCredentials.None.With("vmess", "b") }, Config), Is.EqualTo(["b:1111"]));
        Assert.That(Entries(anna, Config.Replace("1111", "3333", StringComparison.Ordinal)), Is.EqualTo(["a:3333"]));

        IEnumerable<string> Entries(FleetUser user, string config)
        {
            FleetData fleet = fuzz.Fleet with { Vpn = fuzz.Fleet.Vpn with { Text = config } };
            return templates.For(fleet, fleet.Nodes["n1"], user).Select(entry => $"{entry.Id}:{entry.Port}");
        }
    }
}
