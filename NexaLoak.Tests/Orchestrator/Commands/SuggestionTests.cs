using NexaLoak.Orchestrator.Commands.Help;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Commands;

/// <summary>What the program answers to typos, and to the words of other tools.</summary>
[Parallelizable]
public sealed class SuggestionTests
{
    [TestCase("stauts", "nexaloak status")]
    [TestCase("STATUS", "nexaloak status")]
    [TestCase("cert get", "nexaloak dns certificate")]
    [TestCase("user add alice", "nexaloak users")]
    [TestCase("backups", "nexaloak backup")]
    [TestCase("backups --help", "nexaloak backup")]
    [TestCase("restore", "nexaloak backup restore")]
    [TestCase("version", "nexaloak --version")]
    [TestCase("rm n4", "nexaloak servers remove")]
    [TestCase("users delete alice", "nexaloak users remove")]
    [TestCase("users ad alice", "nexaloak users add")]
    [TestCase("users ls", "nexaloak users list")]
    [TestCase("dns countries ls", "nexaloak dns countries list")]
    [TestCase("servers add 203.0.113.9", "nexaloak up")]
    [TestCase("users block anna", "nexaloak users disable")]
    [TestCase("mesh peers", "nexaloak mesh guests")]
    [TestCase("clouds resum", "nexaloak clouds resume")]
    [TestCase("clouds rm hetzner/1", "nexaloak clouds delete")]
    [TestCase("vpn engine instal", "nexaloak vpn engine install")]
    [TestCase("vpn block ads.example.org", "nexaloak vpn set")]
    [TestCase("users reset-traffic anna", "nexaloak users reset")]
    [TestCase("users add anna --days 30", "--expires")]
    [TestCase("users set-quota anna", "nexaloak users edit")]
    [TestCase("servers restart n2", "nexaloak vpn restart")]
    [TestCase("node logs", "nexaloak servers logs")]
    [TestCase("vpn logs", "nexaloak servers logs")]
    [TestCase("alerts mute n2 30m", "--hours")]
    [TestCase("alerts mute --for 1h", "--hours")]
    [TestCase("users add anna 30d", "--expires")]
    [TestCase("users edit anna 1.5GB", "--quota")]
    [TestCase("users disable bob --reason unpaid", "nexaloak users edit --note")]
    [TestCase("admin tokens add monitor --read-only", "--scope")]
    [TestCase("servers logs n2 --tail 5", "nexaloak servers logs … | tail")]
    [TestCase("admin audit --user alice", "nexaloak admin audit … | grep TEXT")]
    [TestCase("incidents", "nexaloak alerts history")]
    [TestCase("upgrade --check", "nexaloak upgrade show")]
    [TestCase("users top", "nexaloak users list")]
    [TestCase("status --jsno", "--json")]
    [TestCase("status -json", "--json")]
    [TestCase("users add alice --qouta=5GB", "--quota")]
    [TestCase("users add --quot 5GB alice", "--quota")]
    [TestCase("announce hello --hour 3", "--hours")]
    public void A_mistake_gets_a_suggestion(string line, string suggestion) =>
        Assert.That(ErrorOf(line), Does.Contain($"Did you mean '{suggestion}'?"));

    [TestCase("frobnicate")]
    [TestCase("data-plan")]
    [TestCase("users list alice")]
    [TestCase("announce --list")]
    [TestCase("announce -l")]
    [TestCase("tokens add --frobnicate=1")]
    [TestCase("status --frobnicate")]
    public void A_word_that_resembles_nothing_visible_gets_none(string line) =>
        Assert.That(ErrorOf(line), Does.Contain("is not a command or option").And.Not.Contain("Did you mean"));

    [TestCase("users add alice bob", "'bob' is one argument too many: nexaloak users add takes one USER. Run the command once for each")]
    [TestCase("users remove alice bob carol", "'bob' is one argument too many: nexaloak users remove takes one USER.")]
    [TestCase("mesh path n1 n2 n3", "'n3' is one argument too many: nexaloak mesh path takes FROM TO.")]
    [TestCase("users add --frobnicate alice", "'--frobnicate' is not a command or option of nexaloak users add.")]
    public void An_extra_argument_is_explained(string line, string error) =>
        Assert.That(ErrorOf(line), Does.StartWith(error).And.Not.Contain("Did you mean"));

    [TestCase("users extend anna --days 30", "An example is 'nexaloak users extend alice 30d'.")]
    [TestCase("secrets frobnicate", "Its commands are ")]
    public void A_mistake_without_a_suggestion_shows_what_works(string line, string hint) => Assert.That(ErrorOf(line), Does.Contain(hint));

    [TestCase("containment enable --addresses-per-day 1O")]
    [TestCase("countries set de --min 1O")]
    public void A_mistyped_number_is_explained(string line) =>
        Assert.That(ErrorOf(line), Does.Contain("needs a whole number, and got '1O'."));

    [TestCase("announce list")]
    [TestCase("announce remove 3")]
    [TestCase("announcements add Help")]
    [TestCase("ban probe list")]
    [TestCase("users add list")]
    [TestCase("users rename anna show")]
    [TestCase("admin tokens add help")]
    [TestCase("snapshot key show")]
    [TestCase("mesh send list")]
    public void A_guessed_verb_gets_a_warning(string line) => A_probable_mistake_is_no_error(line, "looks like a command");

    [TestCase("alerts mute 1h", "Did you mean '--hours'?")]
    [TestCase("secrets set cloudflare-token --file token", "Did you mean 'nexaloak secrets set cloudflare'?")]
    public void A_probable_mistake_is_no_error(string line, string warning)
    {
        Assert.That(ErrorOf(line), Is.Null);
        Assert.That(WarningOf(line), Does.Contain(warning));
    }

    [TestCase("users add -- list")]
    [TestCase("users show list")]
    [TestCase("users add 30d")]
    [TestCase("secrets set -- cloudflare-old")]
    [TestCase("alerts mute -- 1h")]
    [TestCase("announce Show your receipt")]
    [TestCase("dns countries set ls")]
    [TestCase("users add alice --note --quot")]
    [TestCase("announce -- --hour")]
    [TestCase("mesh cost n2 -1")]
    [TestCase("announce @support is away --hours ۱۲")]
    [TestCase("scale ٣")]
    [TestCase("users show -bob")]
    [TestCase("clouds -")]
    [TestCase("clouds clouds.json")]
    [TestCase("users add --help")]
    [TestCase("users add list --help")]
    [TestCase("--version")]
    public void A_valid_line_is_left_alone(string line) => Assert.That(ErrorOf(line) ?? WarningOf(line), Is.Null);

    [Test]
    public void A_group_without_a_command_lists_its_commands() =>
        Assert.That(ErrorOf("tokens"), Is.EqualTo("nexaloak tokens needs a command: add, list, remove. See 'nexaloak tokens --help'."));

    private static string? ErrorOf(string line) => InProcessCli.Parse(line.Split(' '), UsageErrors.Find);

    private static string? WarningOf(string line) => InProcessCli.Parse(line.Split(' '), UsageErrors.FindWarning);
}
