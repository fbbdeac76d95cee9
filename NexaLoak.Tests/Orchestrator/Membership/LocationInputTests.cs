using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Commands;
using NexaLoak.Orchestrator.Features.Membership.Locations;
using NexaLoak.Orchestrator.Fleet.Countries;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Membership;

/// <summary>Titles and countries as people type them.</summary>
internal sealed class LocationInputTests
{
    [TestCase("de", "DE", " de\n", "🇩🇪", "\u200f🇩🇪\ufe0f", "Germany", "germany")]
    [TestCase("gb", "uk", "U.K.", "GB", "United Kingdom")]
    [TestCase("tr", "Turkey", "TÜRKIYE")]
    [TestCase("", "", "  ")]
    public void A_country_becomes_its_code(string code, params string[] typed) =>
        Assert.That(typed.Select(TypedCountry.Parse), Is.All.EqualTo(code));

    [Test]
    public void An_unknown_country_is_refused([Values("xx", "FRA", "de1", "de,nl", "🇩🇪🇳🇱", "Германия", "?")] string typed) =>
        Assert.That(() => TypedCountry.Parse(typed), Throws.TypeOf<OperatorException>().With.Message.Contains("two-letter code"));

    [TestCase("DE", "🇩🇪Germany")]
    [TestCase("hel1", "🇫🇮Finland")]
    [TestCase("uk", "🇬🇧United Kingdom")]
    [TestCase("xx", "")]
    [TestCase("", "")]
    public void A_known_place_has_a_flag_and_a_name(string place, string shown) =>
        Assert.That(CountryCodes.FlagOf(place) + CountryCodes.NameOf(place), Is.EqualTo(shown));

    [Test]
    public void A_title_stays_as_it_is([Values("Москва №1", "بازی\u200cها", "👨\u200d💻", "a, \"b\" <i> $x 'c'")] string typed) =>
        Assert.That(TypedTitle.Parse(typed), Is.EqualTo(typed));

    [TestCase(" New \u00a0York\r\n", "New York")]
    [TestCase("\ufeff\u202eOslo\u200f", "Oslo")]
    [TestCase(" \u200c\u200b ", "")]
    public void Invisible_differences_are_removed(string typed, string title) => Assert.That(TypedTitle.Parse(typed), Is.EqualTo(title));

    [Test]
    public void A_control_character_is_refused([Values(0, 10, 27, 0x85, 0x2028)] int code) =>
        Assert.That(() => TypedTitle.Parse($"a{(char)code}b"), Throws.TypeOf<OperatorException>().With.Message.Contains("one line"));

    [TestCase("--title= --json", 1)]
    [TestCase("--title --VIP--", 0)]
    public void An_option_does_not_become_the_title(string options, int errors) =>
        Assert.That(ServerEditCommand.Build().Parse($"n1 {options}").Errors, Has.Count.EqualTo(errors));

    [Test]
    public void A_title_has_at_most_64_characters()
    {
        Assert.That(TypedTitle.Parse(new string('я', 64)), Has.Length.EqualTo(64));
        Assert.That(() => TypedTitle.Parse(new string('я', 65)), Throws.TypeOf<OperatorException>().With.Message.Contains("to 64"));
    }
}
