using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>What operators hear of inbounds that list their own clients.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class UnmanagedInboundTests
{
    private static readonly FleetUser Anna = new()
    {
        Name = "Anna",
        Number = 1,
        Id = "annas-uuid",
        Credentials = ProtocolCredentials.None.With("hysteria", "annas-password"),
    };

    [TestCase("'vless', 'settings': { 'clients': [{ 'id': '${user}' }, { 'id': 'annas-uuid' }] }", "Anna can still connect")]
    [TestCase("'hysteria', 'settings': { 'clients': [{ 'auth': 'annas-password' }] }", "Anna can still connect")]
    [TestCase("'wireguard', 'settings': { 'peers': [{ 'email': 'anna', 'publicKey': 'k' }] }", "Anna can still connect")]
    [TestCase("'socks', 'settings': { 'accounts': [{ 'user': 'anna', 'pass': 'p' }] }", "Anna can still connect")]
    [TestCase("'shadowsocks', 'settings': { 'password': 'p' }", "Anyone who has the password of the inbound old")]
    [TestCase("'hysteria', 'streamSettings': { 'hysteriaSettings': { 'auth': 'p' } }", "Anyone who has the password")]
    [TestCase("'trojan', 'settings': { 'clients': [{ 'email': 'ben', 'password': 'p' }] }", null)]
    public void A_removal_names_the_inbounds_that_still_admit_the_user(string protocol, string? warning) =>
        Assert.That(Read(protocol).Single().WarnOf([Anna]), warning is null ? Is.Null : Does.StartWith(warning));

    [TestCase("'vless', 'settings': { 'clients': [{ 'id': '${user}' }] }")]
    [TestCase("'vless', 'settings': { 'clients': [], 'fallbacks': [{ 'dest': '${site}' }] }")]
    [TestCase("'shadowsocks', 'settings': { 'password': 'server key', 'clients': [{ 'password': '${user}' }] }")]
    public void An_inbound_with_only_the_fleets_users_is_managed(string protocol) => Assert.That(Read(protocol), Is.Empty);

    [Test]
    public void The_public_status_counts_the_clients_and_names_none()
    {
        UnmanagedInbound inbound = Read(
                "'trojan', 'settings': { 'clients': [{ 'email': 'anna', 'password': 'a' }, { 'email': 'ben', 'password': 'b' }] }"
            )
            .Single();

        Assert.That(
            inbound.Describe(FleetUsers.None.Set([Anna]), nowUnixMs: 1),
            Does.Contain("old admits 2 clients").And.Contain("1 of them is no active user").And.Not.Contain("ben")
        );
    }

    private static UnmanagedInbound[] Read(string protocol) =>
        UnmanagedInbound.In(
            OperatorDocument.Parse($"{{ 'inbounds': [{{ 'tag': 'old', 'protocol': {protocol} }}] }}".Replace('\'', '"'), "test").ToJson()
        );
}
