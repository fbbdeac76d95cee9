using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The fleet follows each server to its address, and uses a spare one exactly after a ban.</summary>
internal sealed class AddressCheck(World world)
{
    public const string SpareUsed = "a spare address replaces a blocked one";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    public void OnAccepted(FleetData before, Command command)
    {
        foreach (ServerAddress move in command.MoveServers?.Servers ?? [])
        {
            FleetNode node = before.Nodes[move.Name];
            if (world.At(move.Address)?.Key != node.Profile.Key)
            {
                world.Fail(Invariant.AddressIsVerified, $"{node.Name} is moved to {move.Address}, which does not reach it.");
            }

            world.Note($"{node.Name} moves to {move.Address}");
            if (world.Censor.EverBanned.Contains(node.Address) && world.HiddenSpares.Remove(move.Address))
            {
                world.Seen.Add(SpareUsed);
            }
        }
    }

    /// <summary>It needs no leader, because a change of address may be the reason why there is none.</summary>
    public IEnumerable<Lapse> Find()
    {
        IEnumerable<string> shown = world
            .Records.Select(record => record.Address)
            .Concat(world.Fleet.Nodes.Values.Select(node => node.Address));
        if (shown.FirstOrDefault(world.HiddenSpares.Contains) is { } spare)
        {
            world.Fail(Invariant.SpareStaysHidden, $"The spare address {spare} is in use without a ban.");
        }

        bool hasQuorum = 2 * world.Log.Electors.Count(voter => voter.HasNetwork) > world.Log.Electors.Count();
        return from server in hasQuorum && world.Fleet.Membership.Unconfirmed.IsEmpty ? world.Servers : []
            where server is { HasNetwork: true, Fork: null, Member: not null } && !server.HasAsExitNode(FaultKind.UpdatesStall)
            let listed = server.Member!.Address
            where !server.Addresses.Contains(listed) || server.Process!.Address.Current != listed
            select new Lapse(
                Invariant.AddressIsFollowed,
                server.Name,
                Limit,
                $"{server.Name} has {string.Join(", ", server.Addresses)}, runs at {server.Process!.Address.Current}, "
                    + $"and is listed at {listed}."
            );
    }

    /// <summary>It needs a leader and working observers.</summary>
    public IEnumerable<Lapse> FindUnusedSpares(TimeSpan banLimit)
    {
        foreach (Server server in world.Servers.Where(server => server is { IsConnected: true, Works: true, Member.DrainedUnixMs: 0 }))
        {
            ILookup<bool, string> works = world
                .Fleet.Bans.SparesOf(server.Name)
                .Select(spare => spare.Address)
                .ToLookup(server.Addresses.Contains);
            string address = server.Member!.Address;
            if (works[true].Any() && world.Censor.Banned.Contains(address))
            {
                yield return new(Invariant.SpareReplacesBlocked, address, banLimit, $"{server.Name} is blocked, and has a spare address.");
            }

            if (works[false].Any() && !IsReported(server))
            {
                yield return new(Invariant.BrokenSpareIsReported, server.Name, Limit, $"The status omits a broken spare of {server.Name}.");
            }
        }
    }

    private bool IsReported(Server server) =>
        world
            .Log.ReadyLeader!.Get<StatusReader>()
            .Summarize()
            .Verdict.You.Contains($"address spare remove {server.Name} ", StringComparison.Ordinal);
}
