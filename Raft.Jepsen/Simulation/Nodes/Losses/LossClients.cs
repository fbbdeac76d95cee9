using System.Text.Json;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes.Losses;

/// <summary>Keeps writing to and reading from random hosts, and checks each answer against the current promise.</summary>
internal sealed class LossClients(NodeWorld world, IReadOnlyList<LossHost> hosts)
{
    public const string Kept = "N26 lost disks";
    public const string Halts = "N27 two histories";

    private int _last;

    /// <summary>The writes that every answer must reflect.</summary>
    public HashSet<int> Required { get; set; } = [];

    /// <summary>The acknowledged writes since the caller last cleared it.</summary>
    public HashSet<int> Acknowledged { get; } = [];

    /// <summary>No request that begins now may succeed.</summary>
    public bool ExpectsSilence { get; set; }

    public bool IsWriting { get; set; } = true;

    public void Start()
    {
        if (world.IsOver)
        {
            return;
        }

        if (world.Pick(hosts) is { Process: { } process } host)
        {
            _ = CallAsync(host, process, IsWriting && world.OneIn(2) ? ++_last : null);
        }

        world.In(world.Random.Wait(200 * NodeWorld.Millisecond), Start);
    }

    private async Task CallAsync(LossHost host, HostedProcess process, int? number)
    {
        (bool expectsSilence, HashSet<int> required) = (ExpectsSilence, Required);
        try
        {
            await (
                number is null
                    ? process.Node.ReadBarrierAsync(ReadConsistency.Linearizable).AsTask()
                    : process.Node.ForwardAsync(JsonSerializer.SerializeToUtf8Bytes(number)).AsTask()
            );
        }
        catch (Exception error)
            when (error is NotLeaderException or OutcomeUnknownException or ProposalDroppedException or RaftStoppedException)
        {
            return;
        }

        if (host.Process != process)
        {
            return;
        }

        if (expectsSilence)
        {
            world.Violate(Halts, $"node {host.Id} serves a history that was bootstrapped over lost data");
        }
        else if (!required.IsSubsetOf(host.Written))
        {
            world.Violate(Kept, $"node {host.Id} serves a state that lacks acknowledged writes");
        }
        else if (number is not null)
        {
            Acknowledged.Add(number.Value);
        }
    }
}
