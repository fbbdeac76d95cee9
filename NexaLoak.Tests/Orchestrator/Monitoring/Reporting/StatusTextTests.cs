using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Commands;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Monitoring.Reporting;

/// <summary>How the status looks as text.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class StatusTextTests
{
    private const string Why = "port 443 does not answer n1; old verdict: healthy since 17:46:40 UTC";

    private static readonly DateTimeOffset Time = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private static readonly NodeStatus Status = new()
    {
        Cluster = "c1",
        Node = "n1",
        Version = "1.0.0",
        UptimeSeconds = 1,
        Role = "follower",
        Term = 3,
        Leader = "n2",
        LastIndex = 9,
        CommitIndex = 9,
        AppliedIndex = 9,
        State = new StateStatus(9, new string('a', 64)),
        Nodes = [],
        Domain = new DomainReport("vpn.example.com", ["10.0.0.1", "10.0.0.2"], Time, null, null),
        Operations = [],
        Verdict = new VerdictStatus("needs-you", "n2 has crashed", Time, "It is out.", "Repair n2."),
        Picture = new PictureStatus(true, Time, Time),
        Servers = [Server("n1", "healthy", ""), Server("n2", "unknown", Why)],
        Names = new NamesStatus([], [new FoundStatus("vpn.example.com", "10.0.0.1", true)]),
        Rented = [new RentedStatus("one-1", "one/a", "being set up", Time, 4.5m, "installing V2Ray", [])],
        Vpn = new VpnStatus("running", "V2Ray 4.34.0 runs by version 2", "V2Ray 4.34.0", 2, "no site.key", new VpnDocumentStatus(3, "alice", "n2", Time)),
    };

    [Test]
    public void Without_a_terminal_the_layout_is_fixed()
    {
        string[] expected =
        [
            "Needs you: n2 has crashed",
            "Since: 2026-01-02 03:04:05 UTC, 60 s ago",
            "Fleet: It is out.",
            "You:   Repair n2.",
            "",
            "node  address   state    since                    published  role   why",
            "n1    10.0.0.1  healthy  2026-01-02 03:04:05 UTC  yes        voter",
            $"n2    10.0.0.1  unknown  2026-01-02 03:04:05 UTC  yes        voter  {Why}",
            "",
            "n1 of cluster c1: follower in term 3, n2 leads",
            "committed 9, applied 9, snapshot at 0, state aaaaaaaaaaaa at 9",
            "vpn.example.com: 10.0.0.1 10.0.0.2",
            "! no site.key",
            "found: 10.0.0.1 at vpn.example.com, not created by the fleet; the fleet is taking it over",
            "rented: one-1 in one/a for 4.50 a month, being set up since 2026-01-02 03:04:05 UTC (installing V2Ray)",
            "VPN service of n1: V2Ray 4.34.0 runs by version 2",
            "VPN document: version 3, set by alice on n2 at 2026-01-02 03:04:05 UTC",
            "up to date: a leader was heard 60 s ago, the fleet's state changed 60 s ago",
        ];
        Assert.That(Lines(Status, null), Is.EqualTo(expected));
    }

    [Test]
    public void A_healthy_status_has_the_verdict_the_servers_the_users_and_the_advice()
    {
        NodeStatus status = Status with
        {
            Verdict = new VerdictStatus("well", "All well: 1 of 1 servers serve", Time, "No operation is in progress.", "Nothing to do."),
            Servers = [Server("n1", "healthy", "")],
            Vpn = Status.Vpn! with { Users = 7, Error = null },
            Advice = [new("voters", "Add a voter.", Dismissed: true), new("observer", "Add an observer.", Dismissed: false)],
        };

        string[] expected =
        [
            "All well: 1 of 1 servers serve",
            "",
            "node  address   state    since                    published  role   why",
            "n1    10.0.0.1  healthy  2026-01-02 03:04:05 UTC  yes        voter",
            "",
            "VPN users: 7",
            "Advice (observer): Add an observer.",
            "To hide advice, run for example 'nexaloak alerts dismiss observer'.",
        ];
        Assert.That(new StatusText(status, Time, width: null).Lines(), Is.EqualTo(expected));
    }

    [Test]
    public void Each_problem_has_its_own_lines()
    {
        NodeStatus status = Status with
        {
            Problems =
            [
                new VerdictStatus("needs-you", "n2 has crashed", null, "It is out.", "Repair n2."),
                new VerdictStatus("handled", "n3 is being tested", null, "", "Nothing to do."),
            ],
        };

        string[] expected =
        [
            "Needs you: n2 has crashed", "Fleet: It is out.", "You:   Repair n2.", "",
            "Being handled: n3 is being tested", "You:   Nothing to do.", "",
        ];
        Assert.That(Lines(status, null).Take(expected.Length), Is.EqualTo(expected));
    }

    [Test]
    public void A_node_of_an_earlier_version_is_shown_as_far_as_it_tells()
    {
        IReadOnlyList<string> lines = Lines(Status with { Verdict = null, Picture = null, Servers = null, Version = "0.1.0" }, null);

        Assert.That(lines[0], Is.EqualTo("n1 runs version 0.1.0, which has no health summary. Upgrade it."));
        Assert.That(lines, Does.Contain("n1 of cluster c1: follower in term 3, n2 leads"));
    }

    [Test]
    public void No_width_cuts_a_word()
    {
        string[] words = Words(Lines(Status, null)).ToArray();
        for (int width = 1; width <= 160; width++)
        {
            IReadOnlyList<string> lines = Lines(Status, width);
            Assert.That(Words(lines), Is.SubsetOf(words), $"{width} columns");
            if (width >= 40)
            {
                Assert.That(lines.Max(line => line.Length), Is.LessThanOrEqualTo(width));
            }

            Assert.That(Words(lines), Is.SupersetOf(Words([Why])), $"{width} columns");
        }
    }

    [Test]
    public void Text_from_outside_does_nothing_to_the_terminal()
    {
        const string Evil = "\e[2J\u009b31m\r\n\u202eevil\u2028\a";
        NodeStatus status = Status with
        {
            Node = Evil,
            Trouble = Evil,
            Verdict = new VerdictStatus("well", Evil, null, Evil, Evil),
            Servers = [Server(Evil, Evil, Evil)],
            Domain = new DomainReport(Evil, [Evil], null, Evil, Evil),
            Names = new NamesStatus([Evil], [new FoundStatus(Evil, Evil, false)]),
            Rented = [new RentedStatus(Evil, Evil, Evil, Time, 1, Evil, [])],
            Vpn = new VpnStatus("running", Evil, Evil, 1, Evil, new VpnDocumentStatus(1, Evil, Evil, Time)),
        };

        string text = string.Concat(Lines(status, null));

        Assert.That(text, Does.Contain("evil"));
        Assert.That(text.Where(sign => char.IsControl(sign) || sign is '\u202e' or '\u2028'), Is.Empty);
    }

    [Test]
    public void An_exit_node_says_what_it_cannot_know_and_a_canary_that_its_config_is_not_stable()
    {
        NodeStatus canary = Status with { Role = "exit", Vpn = Status.Vpn! with { DocumentVersion = 4 } };

        Assert.That(Lines(canary, null), Has.One.Contains("knows only its own address").And.One.Contains("version 4 is not stable yet"));
    }

    private static IReadOnlyList<string> Lines(NodeStatus status, int? width) =>
        new StatusText(status, Time.AddMinutes(1), width).Lines(isVerbose: true);

    private static IEnumerable<string> Words(IEnumerable<string> lines) =>
        lines.SelectMany(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private static ServerStatus Server(string name, string state, string why) => new()
    {
        Id = name,
        Address = "10.0.0.1",
        Role = "voter",
        State = state,
        Since = Time,
        Published = true,
        Why = why,
        ReachedBy = [],
        NotReachedBy = [],
    };
}
