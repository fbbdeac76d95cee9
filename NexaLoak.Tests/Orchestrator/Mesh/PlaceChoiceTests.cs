using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Mesh;

/// <summary>At which address another server is tried, a letter a second: the local one, by IPv4, or by IPv6.</summary>
public sealed class PlaceChoiceTests
{
    private static readonly MeshPeer Neighbour = MeshPeer.From(new() { RaftId = 3, Endpoint = "198.51.100.3:1024", Ipv6 = "2001:db8::3", LocalAddress = "192.168.1.3" });
    private static readonly MeshPeer Distant = Neighbour with { LocalAddress = "" };

    private readonly ManualTimeProvider _time = new();

    [TestCase(false, true, "44444" + "6666666666" + "444444444444444" + "66666")]
    [TestCase(false, false, "44444444444444444444")]
    [TestCase(true, true, "LLLLL" + "4444444444" + "666666666666666" + "LLLLL")]
    [TestCase(true, false, "LLLLL" + "4444444444" + "LLLLL")]
    public void Each_gets_its_turn_while_nothing_answers_and_each_turn_is_longer(bool sharesRouter, bool hasIpv6, string tried) =>
        Assert.That(Watch(new PlaceChoice(MeshFleet.Site(hasIpv6), _time), sharesRouter ? Neighbour : Distant, tried.Length), Is.EqualTo(tried));

    [TestCase("192.168.1.3:7402", 'L')]
    [TestCase("198.51.100.3:1024", '4')]
    [TestCase("[2001:db8::3]:7402", '6')]
    public void The_one_that_answers_stays_also_out_of_its_turn(string answersFrom, char kept)
    {
        var choice = new PlaceChoice(MeshFleet.Site(hasIpv6: true), _time);
        Assert.That(Watch(choice, Neighbour, 6), Does.EndWith("4"));
        Assert.That(Watch(choice, Neighbour, 100, answersFrom), Is.All.EqualTo(kept));
    }

    [Test]
    public void An_address_that_is_gone_is_tried_no_longer([Values] bool hasIpv6)
    {
        var choice = new PlaceChoice(MeshFleet.Site(hasIpv6), _time);
        Assert.That(Watch(choice, Neighbour, 1) + Watch(choice, Distant, 1), Is.EqualTo("L4"));
    }

    private string Watch(PlaceChoice choice, MeshPeer peer, int seconds, string? answersFrom = null)
    {
        string tried = "";
        for (int second = 0; second < seconds; second++)
        {
            tried += "L46"[(int)choice.Choose(peer, answersFrom)];
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        return tried;
    }
}
