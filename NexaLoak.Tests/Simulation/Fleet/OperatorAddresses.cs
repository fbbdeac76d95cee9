using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The operator keeps spare addresses, and names new ones only where the manual requires it.</summary>
internal sealed class OperatorAddresses(World world, OperatorApi api)
{
    private static readonly TimeSpan AttemptInterval = TimeSpan.FromMinutes(3);

    private readonly HashSet<Server> _supplied = [];
    private TimeSpan _attemptAt;

    public void KeepSpares()
    {
        foreach (Server server in world.Servers.Where(server => server is { Account: null, ServesLatest: true } && _supplied.Add(server)))
        {
            for (int count = 0; count < world.Scenario.SpareAddresses; count++)
            {
                string address = world.AddAddress(server);
                world.HiddenSpares.Add(address);
                world.Disturb($"the operator adds the spare address {address} to {server.Name}");
                api.Call(SpareAddressOperations.Add, new() { ["name"] = server.Name, ["address"] = address });
            }
        }

        foreach (
            SpareAddress spare in world.Fleet.Bans.Spares.Values.Where(spare =>
                spare.State == SpareState.Unreachable && !world.Fleet.Server(world.Fleet.Nodes[spare.Server]).IsLost
            )
        )
        {
            world.Disturb($"the operator removes the spare address {spare.Address}");
            api.Call(SpareAddressOperations.Remove, new() { ["name"] = spare.Server, ["address"] = spare.Address });
        }
    }

    /// <summary>
    /// Runs 'nexaloak servers address set' on a voter. An attempt restarts no time limit, so one that never helps is found.
    /// </summary>
    public void NameMoved()
    {
        NamedAddress[] moved = [.. world.Servers.Where(MustBeNamed).Select(server => new NamedAddress(server.Name, server.NewAddress!))];
        Server? voter = world.Log.Leader ?? world.Log.Voters.FirstOrDefault(one => one.HasNetwork);
        if (
            !world.Servers.Exists(server => server.HasNetwork && MustBeNamed(server))
            || world.Now < _attemptAt
            || voter?.Process is not { } node
        )
        {
            return;
        }

        _attemptAt = world.Now + AttemptInterval;
        world.Note($"the operator sets {string.Join(' ', moved.Select(one => $"{one.Name}={one.Address}"))}");
        using var hangUp = new CancellationTokenSource();
        Task call = AddressOperations.Set.RunAsync(
            new ServerAddressList(moved),
            Internals.Request(node.Services, isDryRun: false, hangUp.Token)
        );
        world.Thread.Cancel(hangUp, call);
        if (call.Exception?.InnerException is OperatorException refusal)
        {
            world.Note($"the operator is refused: {refusal.Message}");
        }
        else if (!call.IsCanceled)
        {
            call.Finish();
        }

        world.Seen.Add(AddressOperations.Set.Id);
    }

    /// <summary>The manual says to name every server that has moved, so one that is still down counts too.</summary>
    private static bool MustBeNamed(Server server) =>
        server is { NewAddress: not null, IsGone: false, Member: { } node }
        && ((server.IsUnlocated && !server.CanTalk) || (server.HasNat && !server.Addresses.Contains(node.Address)));
}
