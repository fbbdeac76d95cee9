using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Membership.Addresses;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Membership.Addresses;

/// <summary>Real voters that restart at other loopback addresses.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
internal sealed class MovedVotersTests
{
    [Test]
    public async Task Voters_find_each_other_after_a_swap_and_with_one_command_after_all_have_moved()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters: 3);
        await Eventually.Holds(() => fleet.State.ReachableVoters.Count() == 3, "the voters have reported their keys");
        await fleet.CreateTokenAsync("before", "read");
        var verifier = fleet.Node.Services.GetRequiredService<IAddressVerifier>();
        await Eventually.HoldsAsync(() => verifier.AnswersAsync(fleet.State.Nodes["n2"], "127.0.0.2", default), "n2 proves its key");
        Assert.That(await verifier.AnswersAsync(fleet.State.Nodes["n2"], "127.0.0.3", default), Is.False);

        string[] swapped = ["127.0.0.2", "127.0.0.1", "127.0.0.13"];
        await fleet.RestartAtAsync(swapped);
        await WaitForAsync(fleet, swapped);

        string[] unknown = ["127.0.0.21", "127.0.0.22", "127.0.0.23"];
        await fleet.RestartAtAsync(unknown);
        await Eventually.Holds(() => fleet.State.Access.Tokens.ContainsKey("before"), "n1 has read its log");
        using var client = new OperatorClient(fleet.Files.Data);
        var request = new ServerAddressList([.. unknown.Select((address, index) => new NamedAddress($"n{index + 1}", address))]);
        ulong audited = fleet.State.Access.Audited;
        await client.CallAsync(AddressOperations.Set, request, default);
        await WaitForAsync(fleet, unknown);
        Assert.That(fleet.State.Access.Audited, Is.GreaterThan(audited));
        await fleet.CreateTokenAsync("after", "read");
    }

    [Test]
    public async Task A_swap_completes_while_one_of_the_two_stays_off()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters: 3);
        await Eventually.Holds(() => fleet.State.ReachableVoters.Count() == 3, "the voters have reported their keys");
        await fleet.CreateTokenAsync("before", "read");

        await fleet.RestartAtAsync(["127.0.0.1", "127.0.0.3"]);

        await Eventually.Holds(() => fleet.State.NodeByAddress("127.0.0.3")?.Name == "n2", "n2 has the address that n3 has left");
        Assert.That(fleet.State.Nodes["n3"].Address, Is.EqualTo("127.0.0.2"));
    }

    [Test]
    public async Task The_command_for_a_swap_waits_until_a_new_leader_misses_the_server_that_is_off()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters: 3);
        await Eventually.Holds(() => fleet.State.ReachableVoters.Count() == 3, "the voters have reported their keys");
        await fleet.CreateTokenAsync("before", "read");

        // A new leader waits twice this. By default, it takes as long where calls to the silent address time out.
        fleet.SetContactTimeout(TimeSpan.FromSeconds(10));
        await fleet.RestartAtAsync(["127.0.0.1", "127.0.0.3"]);
        await Eventually.Holds(() => fleet.State.Nodes.GetValueOrDefault("n2")?.Requested is not null, "n2 has reported its address");
        using var client = new OperatorClient(fleet.Files.Data);
        await client.CallAsync(AddressOperations.Set, new ServerAddressList([new("n2", "127.0.0.3"), new("n3", "127.0.0.2")]), default);

        Assert.That(fleet.State.Nodes.Values.Select(node => node.Address), Is.EqualTo(["127.0.0.1", "127.0.0.3", "127.0.0.2"]));
    }

    private static Task WaitForAsync(EmbeddedFleet fleet, string[] addresses)
    {
        var raft = fleet.Node.Services.GetRequiredService<IRaft>();
        return Eventually.Holds(
            () =>
                fleet.State.Nodes.Values.Select(node => node.Address).SequenceEqual(addresses)
                && fleet.State.Nodes.Values.All(node =>
                    new Uri(raft.Status.Configuration.Addresses[new NodeId(node.RaftId)]).Host == node.Address
                ),
            "the state and Raft's log have the new addresses"
        );
    }
}
