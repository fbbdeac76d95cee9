using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Compares the fleet's diagnosis with what the censor does, and its spending with its reasons and limits.</summary>
internal sealed class DiagnosisCheck(World world)
{
    // A block is named after three rounds at the earliest, and after five at the latest. Its end takes five too.
    private const int FirstVerdictRound = 3;
    private const int LastVerdictRound = 6;

    private readonly Dictionary<int, TimeSpan> _created = [];
    private readonly Dictionary<int, Block> _lastChange = [];
    private readonly HashSet<Block> _undisturbed = [];

    // Addresses whose whole /24 was seen blocked. That stays the best evidence after the neighbor has moved.
    private readonly HashSet<string> _rangeLike = [];

    /// <summary>Each block that an honest observer could tell apart, with the first wrong verdict on it; null if all were right.</summary>
    public Dictionary<Block, string?> Episodes { get; } = [];

    /// <summary>The port blocks that hid the end of an address block on a server without a second open port.</summary>
    public HashSet<Block> HiddenEnds { get; } = [];

    public int RepairedFleets { get; private set; }

    public int MostServersInADay { get; private set; }

    public void OnChange(Block block)
    {
        world.Censor.Observers[block.Network].SteadyRounds.Clear();
        _lastChange[block.Network] = block;
        _rangeLike.RemoveWhere(_ => world.Censor.Active.Count == 0);
        if (world.Censor.Active.Exists(other => other.Kind != BlockKind.AllAddresses || other.At != block.At))
        {
            _undisturbed.Clear();
        }
        else if (block.Kind == BlockKind.AllAddresses)
        {
            _undisturbed.Add(block);
        }
    }

    public void BeforeEnd(Block block)
    {
        // A probe that reaches no server cannot report.
        if (
            !_undisturbed.Remove(block)
            || world.Censor.DomesticServer is not null
            || world.Censor.Observers[block.Network].Kind == Observer.Probe
        )
        {
            return;
        }

        RepairedFleets++;
        if (world.Records.TrueForAll(record => block.Covers(record.Address)))
        {
            world.Fail(Invariant.BlockedFleetRecovers, $"DNS has no address that AS{block.Network + 1} reaches.");
        }
    }

    public void OnAccepted(FleetData before, Command command)
    {
        string? name = command.OrderSuccessor?.Order.Replaces
            ?? (
                command.StepMachine is { From: MachineStage.Serving, To: MachineStage.Moving } step
                    ? before.Machines.Machines[step.Id].Name
                    : null
            );
        if (
            name is not null
            && before.Bans.IsStanding(before.Nodes[name])
            && world.At(before.Nodes[name].Address) is { FailedUntil: var until }
            && !(world.Now - until < TimeSpan.FromDays(1))
            && !world.Censor.Hinders(before.Nodes[name].Address)
        )
        {
            world.Fail(Invariant.ShutdownCostsNothing, $"The fleet pays for {name}, which is neither blocked nor lied about.");
        }

        Server[] rented = [.. world.Servers.Where(server => server.Account is not null)];
        Array.ForEach(rented, server => _created.TryAdd(server.Number, world.Now));
        int inHour = _created.Values.Count(at => world.Now - at < TimeSpan.FromHours(1) - OrderDelay);
        int inDay = _created.Values.Count(at => world.Now - at < TimeSpan.FromDays(1) - OrderDelay);
        MostServersInADay = Math.Max(MostServersInADay, inDay);

        // A successor runs beside the server that it replaces.
        if (
            world.Fleet.Machines.Limits is { } limits
            && (inHour > limits.PerHour || inDay > limits.PerDay || rented.Length > limits.Machines + 1)
        )
        {
            world.Fail(Invariant.CostLimitsHold, $"{rented.Length} servers are rented, {inHour} within an hour and {inDay} within a day.");
        }
    }

    /// <summary>Judges the diagnosis after an observer's previous rounds.</summary>
    public void Judge(InsideObserver observer)
    {
        int rounds = observer.SteadyRounds.Values.DefaultIfEmpty().Max();
        FleetNode[] tested = [.. world.Fleet.Nodes.Values.Where(node => Diagnosis.IsTested(world.Fleet, node))];
        _rangeLike.UnionWith(tested.Where(node => LooksLikeRange(observer, node, tested)).Select(node => node.Address));

        // The ban that ends each run is judged by the other invariants.
        if (
            !observer.IsHonest
            || world.Censor.Banned.Count > 0
            || rounds < FirstVerdictRound
            || !_lastChange.TryGetValue(observer.Index, out Block? last)
        )
        {
            return;
        }

        NetworkDiagnosis network = Diagnosis
            .Of(world.Fleet, world.Fleet.Bans.Observers[observer.Name].SeenUnixMs)
            .Single(one => one.Network == observer.Network);
        Block[] active = [.. world.Censor.Active.Where(block => block.Network == observer.Index).OrderBy(block => block.Kind)];
        Block? port = Array.Find(active, block => block.ClosesPortEverywhere);
        if (active is [{ Kind: BlockKind.Shutdown } shutdown, ..])
        {
            Record(shutdown, BlockCause.Shutdown, network.Outage, "the network");
        }
        else if (
            port is not null
            && !tested.Any(node => Visible(observer, node)?.Kind == BlockKind.Port && InsideObserver.HasOpenSsh(world.At(node.Address)!))
        )
        {
            // Without a second open port anywhere, a blocked port looks like blocked addresses.
            return;
        }
        else if (network.Outage != BlockCause.None)
        {
            Record(port ?? last, BlockCause.None, network.Outage, "the network");
        }
        else
        {
            Array.ForEach(tested, node => Judge(observer, network, node, tested, last));
        }
    }

    // The fleet counts a server from its order, and the provider creates it a little later.
    private static TimeSpan OrderDelay => TimeSpan.FromMinutes(5);

    private void Judge(InsideObserver observer, NetworkDiagnosis network, FleetNode node, FleetNode[] tested, Block last)
    {
        int rounds = observer.SteadyRounds.GetValueOrDefault((node.Name, node.Address));
        BlockCause found = network.Servers.GetValueOrDefault(node.Name) is { IsBlocked: true, Reach.BadRounds: > 0 } result
            ? result.Cause
            : BlockCause.None;
        Block? block = Visible(observer, node);
        if (rounds < (found == BlockCause.None ? LastVerdictRound : FirstVerdictRound) || (block is null && found == BlockCause.None))
        {
            return;
        }

        if (block is { DropsAllPackets: true } && found != BlockCause.None)
        {
            // A lone server shows no range, blocked neighbors look like one, and behind a blocked port every server may look alike.
            if (
                (block.Kind == BlockKind.Range ? !LooksLikeRange(observer, node, tested) : _rangeLike.Contains(node.Address))
                || world.Censor.BlocksOf(observer.Index, node.Address).Any(other => other.Kind == BlockKind.Port)
            )
            {
                return;
            }
        }

        // A port that is blocked only at the fleet's addresses is a block of those addresses, and so of their ranges.
        if (block is { Kind: BlockKind.Port } && !world.Censor.BlocksOf(observer.Index, node.Address).Any(one => one.ClosesPortEverywhere))
        {
            Record(block, BlockCause.Address, found == BlockCause.Range ? BlockCause.Address : found, $"{node.Name} at {node.Address}");
            return;
        }

        // The observer's results are the same whether or not the earlier block of this address has ended.
        if (block?.Kind == BlockKind.Port && found is BlockCause.Address or BlockCause.Range && observer.MissesEndOfBlock(node.Address))
        {
            HiddenEnds.Add(block);
            return;
        }

        Record(block ?? last, block?.Cause ?? BlockCause.None, found, $"{node.Name} at {node.Address} ({Describe(node)})");
    }

    private string Describe(FleetNode node) => world.Fleet.Bans.Of(node) is { } ban ? $"{ban.Cause}, {ban.Describe()}" : "no ban";

    private bool LooksLikeRange(InsideObserver observer, FleetNode node, FleetNode[] tested)
    {
        FleetNode[] site =
        [
            .. tested.Where(one =>
                Diagnosis.ShareSite(one.Address, node.Address) && observer.SteadyRounds.ContainsKey((one.Name, one.Address))
            ),
        ];
        return site.Length > 1 && site.All(one => Visible(observer, one) is { DropsAllPackets: true });
    }

    // A URL observer only connects, so it meets neither a blocked name nor a freeze.
    private Block? Visible(InsideObserver observer, FleetNode node) =>
        world
            .Censor.BlocksOf(observer.Index, node.Address)
            .OrderBy(block => (block.Kind, !block.ClosesPortEverywhere))
            .FirstOrDefault(block => observer.Kind != InsideObserver.Url || block.Kind <= BlockKind.Port);

    private void Record(Block block, BlockCause expected, BlockCause found, string subject)
    {
        if (Episodes.GetValueOrDefault(block) is null)
        {
            string others = string.Join(
                '+',
                world.Censor.Active.Where(other => other.Network == block.Network).Select(other => other.Kind)
            );
            string observer = world.Censor.Observers[block.Network].Kind;
            Episodes[block] =
                found == expected ? null : $"{world.Now}: {found} instead of {expected} for {subject}, by {observer} during {others}";
        }
    }
}
