using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Xray.Profiles;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Xray.Profiles;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>The names that users see.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class LocationNameTests
{
    [TestCase("Frankfurt", "de", false, "🇩🇪 Frankfurt")]
    [TestCase("🇩🇪 Frankfurt", "de", false, "🇩🇪 Frankfurt")]
    [TestCase("Frankfurt", "", false, "Frankfurt")]
    [TestCase("", "uk", false, "🇬🇧 United Kingdom")]
    [TestCase("", "ir", true, "🇮🇷 via Iran")]
    [TestCase("", "", false, "Server 2")]
    [TestCase("", "xx", false, "Server 2")]
    public void A_location_has_a_flag_and_the_best_known_name(string title, string country, bool isEntry, string expected)
    {
        var state = new FleetState();
        state.Send(FleetBuilder.Register(2), 2);
        FleetNode node = state.View.Fleet.Nodes["n2"];

        Assert.That(
            Locations.Of(node with { Title = title, Profile = node.Profile with { Country = country } }, isEntry),
            Is.EqualTo(expected)
        );
    }

    [Test]
    public void Links_of_one_location_can_be_told_apart() =>
        Assert.That(
            DefaultEntries.Of(1)[..6].Select(entry => Locations.TitleOf(entry, "anna")).Select(new UniqueTitles().Add),
            Is.EqualTo(["Server 1", "Server 1 XHTTP", "Server 1 (2)", "Server 1 reserve", "Server 1 Hysteria2 reserve", "Any server"])
        );

    [Test]
    public void An_internal_name_is_not_shown() => Assert.That(Locations.Numbered("hetzner-cheap"), Does.Match(@"^Server \d{4}$"));

    [Test]
    public void A_large_fleet_lists_all_named_locations_and_a_few_numbered_ones() =>
        Assert.That(
            Locations.In([.. DefaultEntries.Of(50), DefaultEntries.Of(1)[0] with { Location = "Zurich" }]),
            Is.EqualTo(["Zurich", "Server 1", "Server 2", "Server 3", "Server 4", "Server 5"])
        );
}
