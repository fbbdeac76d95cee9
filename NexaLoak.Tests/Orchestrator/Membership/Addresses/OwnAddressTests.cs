using System.Net;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Hosting;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Membership.Addresses;

/// <summary>Which address a node runs at. No test here opens a socket.</summary>
internal sealed class OwnAddressTests
{
    private const string Old = "203.0.113.1";
    private const string New = "203.0.113.2";
    private const string Spare = "203.0.113.3";

    [TestCase(Old, New, ExpectedResult = New)]
    [TestCase(Old, $"{New} {Old}", ExpectedResult = Old)]
    [TestCase(Old, "10.0.0.5 2001:db8::1", ExpectedResult = Old)]
    [TestCase($"{Old} {Spare}", $"{Spare} {New}", ExpectedResult = New)]
    [TestCase("10.0.0.5", New, ExpectedResult = Old)]
    public string Only_an_address_that_has_left_the_machine_is_replaced(string before, string after) =>
        SavedAddress.First(Old, Local(before)).Observe(Local(after), []).Current;

    [TestCase($"{Spare} {New}", ExpectedResult = New)]
    [TestCase(Spare, ExpectedResult = Spare)]
    public string A_spare_address_is_the_last_choice(string left) =>
        SavedAddress.First(Old, Local($"{Old} {left}")).WithSpares([Spare]).Observe(Local(left), []).Current;

    [TestCase(Old)]
    [TestCase(New)]
    public void An_address_that_the_node_adds_itself_is_neither_missed_nor_chosen(string managed) =>
        Assert.That(SavedAddress.First(Old, Local(Old)).Observe(Local(New), [managed]).Current, Is.EqualTo(Old));

    [TestCase(Old, Old, ExpectedResult = New)]
    [TestCase($"{Old} {New}", "", ExpectedResult = New)]
    [TestCase("10.0.0.5", "", ExpectedResult = New)]
    [TestCase(Old, "", ExpectedResult = Old)]
    public string The_node_follows_the_fleet_except_to_an_address_that_it_has_lost(string local, string former)
    {
        var record = new FleetNode
        {
            Name = "n1",
            RaftId = 1,
            Address = New,
            FormerAddress = former,
            ServicePort = 443,
            ApiAddress = "",
            RegisteredUnixMs = 0,
        };
        return SavedAddress.First(Old, Local(local)).Follow(record, Local(local)).Current;
    }

    [Test]
    public void A_released_configuration_follows_a_change_a_restart_and_an_edit()
    {
        using var files = new FleetFiles(plan => plan with { Nodes = [new PlannedNode("n1", IPAddress.Parse(Old))] });
        Directory.CreateDirectory(Path.Combine(files.Data, "raft"));
        Assert.That(Start(New), Is.EqualTo($"{New}:7401 {New}:7400"));
        Assert.That(Start($"{Old} {New}"), Is.EqualTo($"{New}:7401 {New}:7400"));
        files.Edit(root => root["address"] = Spare);
        Assert.That(Start("10.0.0.5"), Is.EqualTo($"{Spare}:7401 0.0.0.0:7400"));

        string Start(string local)
        {
            NodeConfiguration node = NodeConfigurationReader.ReadAsWritten(files.Config).Located(new Machine(local));
            new AddressFile(files.Data).Write(node.SavedAddress!);
            return $"{node.Self.Fleet} {node.Raft.Listen}";
        }
    }

    [TestCase("2001:db8::2 2001:db8::1", ExpectedResult = "2001:db8::1")]
    [TestCase("fe80::1 fd00::1 2001:db8::2", ExpectedResult = "2001:db8::2")]
    [TestCase(Old, ExpectedResult = "2001:db8::1")]
    public string A_lost_IPv6_address_is_replaced_by_a_public_one(string local) =>
        LocalAddresses.Ipv6For(IPAddress.Parse("2001:db8::1"), new Machine(local));

    private static LocalAddress[] Local(string addresses) =>
        [.. addresses.Split(' ').Select(address => new LocalAddress(IPAddress.Parse(address), HasGateway: true))];

    private sealed class Machine(string addresses) : ILocalAddresses
    {
        public IReadOnlyList<LocalAddress> Read() => Local(addresses);
    }
}
