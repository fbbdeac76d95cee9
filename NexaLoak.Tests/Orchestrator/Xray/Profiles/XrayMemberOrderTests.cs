using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray.Profiles;

/// <summary>The order in which Xray tries the members of <c>auto</c>. It keeps probing all those before the one in use.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class XrayMemberOrderTests
{
    private const string Name = DefaultEntries.Name;

    private static readonly ClientServer[] Entries = DefaultEntries.Of(1);

    [Test]
    public void A_TCP_reserve_precedes_a_name_that_repeats_the_path_of_its_address() =>
        Assert.That(Order(Entries), Does.StartWith($"n1-vision n1-xhttp n1-tcp {Name} n1-udp"));

    [Test]
    public void A_standby_name_keeps_both_names_before_the_reserves()
    {
        ClientServer standby = Entries.First(entry => entry.IsByName) with { Title = "standby", Host = "b.test", ServerName = "b.test" };

        Assert.That(Order([.. Entries, standby]), Does.StartWith($"n1-vision n1-xhttp {Name} standby n1-tcp"));
    }

    [Test]
    public void A_reserve_at_another_address_follows_the_name()
    {
        ClientServer[] entries = Array.ConvertAll(Entries, entry => entry.Title == "n1-tcp" ? entry with { Host = "203.0.113.9" } : entry);

        Assert.That(Order(entries), Does.StartWith($"n1-vision n1-xhttp {Name} n1-tcp"));
    }

    [Test]
    public void Fast_failover_keeps_the_name_among_the_members_that_it_always_probes() =>
        Assert.That(Order(Entries, FailoverMode.Fast), Does.StartWith($"n1-vision n1-xhttp {Name} n1-tcp"));

    private static string Order(ClientServer[] entries, FailoverMode mode = FailoverMode.Economical)
    {
        IReadOnlyList<ClientServer> members = ProfilePlan.For(ClientCore.Xray, entries, DirectSites.None, mode).Groups[0].Members;
        return string.Join(' ', XrayFailover.InStandbyOrder(members, mode).Select(member => member.Title));
    }
}
