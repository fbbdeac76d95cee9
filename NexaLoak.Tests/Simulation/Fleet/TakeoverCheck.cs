using Google.Protobuf;
using NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A fleet does not keep two voters, and an old voter changes nothing once it could know of a takeover.</summary>
internal static class TakeoverCheck
{
    private static readonly TimeSpan YieldLimit = TimeSpan.FromMinutes(2);

    // One failed promotion may come first.
    private static readonly TimeSpan DemotionLimit = TimeSpan.FromMinutes(15);

    public static IEnumerable<Lapse> Find(World world)
    {
        if (world.Log.Leader is null)
        {
            yield break;
        }

        if (world.Log.Electors.Count() == 2)
        {
            yield return new(Invariant.NeverTwoVoters, "", DemotionLimit, "The fleet has two voters.");
        }

        if (
            world.AnnouncedEpoch != TakeoverClaim.EpochOf(world.Log.Term)
            && world.Log.ReadyLeader is not null
            && ReadsDns(world, world.Log.Leader)
        )
        {
            yield return new(Invariant.OldVoterYields, "", YieldLimit, "The takeover is not announced in DNS.");
        }

        foreach (Server old in world.Servers.Where(server => server is { Fork: not null, Process: not null }))
        {
            bool readsDns = ReadsDns(world, old);
            if (readsDns && AcceptsChange(old.Process!))
            {
                OnChange(world, old, "its users");
            }

            if (readsDns && old.CanTalk)
            {
                yield return new(Invariant.OldVoterYields, old.Name, YieldLimit, $"{old.Name} keeps its own log after a takeover.");
            }
        }
    }

    /// <summary>Judges a change by a server that can use the DNS provider.</summary>
    public static void OnChange(World world, Server author, string what)
    {
        if (author.Fork is { } fork && world.AnnouncedEpoch > TakeoverClaim.EpochOf(fork.Term))
        {
            world.Fail(Invariant.OldVoterYields, $"{author.Name} changes {what} after a takeover.");
        }
    }

    private static bool ReadsDns(World world, Server server) =>
        !world.Faults.Has(FaultKind.DnsOutage) && !server.Faults.Has(FaultKind.DnsBlocked);

    private static bool AcceptsChange(NodeProcess node) =>
        node.Get<IRaft>().ForwardAsync(new Command { RemoveUsers = new() }.ToByteArray()).AsTask().IsCompletedSuccessfully;
}
