using System.Net;
using Microsoft.Extensions.Options;
using NUnit.Framework;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Containers;

internal sealed class HostNodeIdTests
{
    private const string Pods = "kv-0.kv.shop.svc kv-1.kv.shop.svc kv-2.kv.shop.svc";

    [TestCase("HostOrdinal", "kv-0", Pods, 1UL)]
    [TestCase("hostordinal", "kv-2.kv.shop.svc.cluster.local", Pods, 3UL)]
    [TestCase("HostOrdinal", "shop-7-kv-1", "10.0.0.1 10.0.0.2 10.0.0.3", 2UL)]
    [TestCase("PeerAddress", "kv-1", Pods, 2UL)]
    [TestCase("PeerAddress", "kv-1", "kv-10 kv-1 kv-11", 2UL)]
    [TestCase("PeerAddress", "GREEN.example.com.", "red green blue", 2UL)]
    [TestCase("PeerAddress", "db.west", "db.east db db.west", 3UL)]
    public void The_id_comes_from_the_host_name(string source, string host, string peers, ulong id) =>
        Assert.That(Read(source, host, peers).NodeId, Is.EqualTo(id));

    [TestCase("HostOrdinal", "kv", Pods, "the host name 'kv' does not end in an ordinal")]
    [TestCase("HostOrdinal", "17", Pods, "the host name '17' does not end in an ordinal")]
    [TestCase("HostOrdinal", "kv-5d8f7-x2k9q", Pods, "run the node in a StatefulSet, or set Raft:HostName")]
    [TestCase("HostOrdinal", "kv-18446744073709551615", Pods, "does not end in an ordinal")]
    [TestCase("HostOrdinal", "kv-3", Pods, "Raft:Peers does not list this node: add Raft:Peers:4")]
    [TestCase("HostOrdinal", "kv-1", "kv-1 kv-2 kv-3", "makes this node 2 (its ordinal plus 1), but Raft:Peers:1 has its address")]
    [TestCase("PeerAddress", "web", Pods, "the host name 'web' matches no address in Raft:Peers")]
    [TestCase("PeerAddress", "10", "10.0.0.1", "matches no address")]
    [TestCase("PeerAddress", "db", "db.east db.west", "matches the addresses of nodes 1 and 2")]
    [TestCase("Ordinal", "kv-0", Pods, "Raft:NodeIdFrom 'Ordinal' can't be read: write one of Configuration, HostOrdinal, PeerAddress.")]
    [TestCase("1", "kv-0", Pods, "Raft:NodeIdFrom '1' can't be read")]
    public void A_host_name_that_gives_no_id_is_refused(string source, string host, string peers, string message) =>
        Assert.That(() => Read(source, host, peers), Throws.TypeOf<OptionsValidationException>().With.Message.Contains(message));

    [Test]
    public void An_explicit_id_beside_a_derived_one_is_refused() =>
        Assert.That(
            () => Read("HostOrdinal", "kv-0", Pods, nodeId: "2"),
            Throws.TypeOf<OptionsValidationException>().With.Message.Contains("are both set")
        );

    [Test]
    public void The_host_name_defaults_to_the_systems() =>
        Assert.That(
            () => Read("PeerAddress", host: null, "10.0.0.1"),
            Throws.TypeOf<OptionsValidationException>().With.Message.Contains($"'{Dns.GetHostName().TrimEnd('.')}'")
        );

    private static RaftHostOptions Read(string source, string? host, string peers, string nodeId = "0")
    {
        var settings = new Dictionary<string, string?>(
            peers.Split(' ').Select((peer, i) => KeyValuePair.Create($"Raft:Peers:{i + 1}", (string?)$"https://{peer}:7000"))
        )
        {
            ["Raft:ClusterId"] = "kv",
            ["Raft:NodeId"] = nodeId,
            ["Raft:NodeIdFrom"] = source,
            ["Raft:HostName"] = host,
            ["Raft:Tls:Certificate"] = "node.crt",
            ["Raft:Tls:Key"] = "node.key",
            ["Raft:Tls:Authority"] = "ca.crt",
        };
        return RaftSettings.Bind(settings);
    }
}
