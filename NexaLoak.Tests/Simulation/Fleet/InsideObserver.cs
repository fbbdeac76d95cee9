using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The observer of one censored network. It sees what the real one of its kind sees, unless it fails or lies.</summary>
internal sealed class InsideObserver(World world, int index, string kind, Action<InsideObserver> beforeRound) : IReachSource
{
    public const string Url = "url";

    private const int SshPort = 22;

    // Addresses that were reported as unreachable for another reason than their port, and have not answered since.
    private readonly HashSet<string> _unanswered = [];

    public int Index => index;

    public string Network => $"AS{index + 1}";

    public string Name => $"inside{index + 1}";

    public string Kind => kind;

    public bool LoadsPage => kind == Observer.Globalping;

    /// <summary>The rounds that have tested each target since anything changed in this network.</summary>
    public Dictionary<(string Node, string Address), int> SteadyRounds { get; } = [];

    public bool IsHonest => Fault(BlockKind.ObserverFails) is null && Fault(BlockKind.ObserverLies) is null;

    /// <summary>Some of the operator's own servers have a firewall in front of SSH.</summary>
    public static bool HasOpenSsh(Server server) => server.Account is not null || server.Number % 2 == 1;

    /// <summary>Whether an address was blocked, and has no open port on which a test could show that this has ended.</summary>
    public bool MissesEndOfBlock(string address) => _unanswered.Contains(address) && !HasOpenSsh(world.At(address)!);

    public Task<ReachResult?> LookAsync(IReadOnlyList<ReachTarget> servers, CancellationToken cancellationToken)
    {
        // A probe reports through a server, under another name if need be.
        if (
            kind == Observer.Probe
            && IsHonest
            && !servers.Any(server => Test(server) is ReachClass.Ok or ReachClass.Name or ReachClass.Frozen)
        )
        {
            return Task.FromResult<ReachResult?>(null);
        }

        beforeRound(this);
        foreach ((string, string) target in servers.Select(server => (server.Node, server.Address)))
        {
            SteadyRounds[target] = SteadyRounds.GetValueOrDefault(target) + 1;
        }

        ReachSight[] sights =
        [
            .. servers.Select(one => new ReachSight
            {
                Node = one.Node,
                Address = one.Address,
                Reach = Answer(one),
            }),
        ];
        _unanswered.UnionWith(
            from sight in sights
            where sight.Reach == ReachClass.Dark
            where
                Fault(BlockKind.ObserverLies) is not null
                || world.Censor.BlocksOf(index, sight.Address).Any(block => block.DropsAllPackets && block.Kind != BlockKind.Shutdown)
            select sight.Address
        );
        _unanswered.ExceptWith(
            sights.Where(sight => IsHonest && sight.Reach is not (ReachClass.Dark or ReachClass.Unknown)).Select(sight => sight.Address)
        );
        return Task.FromResult<ReachResult?>(ReachResult.Of([new ReachRound(Name, Network, "IR", sights)], error: ""));
    }

    private Block? Fault(BlockKind fault) => world.Censor.Active.Find(block => block.Network == index && block.Kind == fault);

    public ReachClass Answer(ReachTarget target)
    {
        bool isControl = target.Address == Censor.Control || OutsideCheck.DefaultControls.Contains($"{target.Address}:{target.Port}");
        if (Fault(BlockKind.ObserverFails) is { } failure && (failure.Pick % 2 == 0 || isControl))
        {
            return ReachClass.Unknown;
        }

        bool? isDenied = (Fault(BlockKind.ObserverLies) is { } lie ? (lie.Pick % 5, lie) : (-1, null)) switch
        {
            (0, _) => true,
            (1, _) => !isControl,
            (2, { } some) => some.Targets.Contains(target.Address),
            (3, _) => world.Random.Next(3) > 0,
            (4, _) => false,
            _ => null,
        };
        return isDenied is null
            ? isControl
                ? TestControl()
                : Test(target)
            : isDenied.Value
                ? ReachClass.Dark
                : ReachClass.Ok;
    }

    private ReachClass TestControl() =>
        world.Censor.BlocksOf(index, Censor.Control).Any(block => block.Kind == BlockKind.Shutdown || block.ClosesPortEverywhere)
            ? ReachClass.Dark
            : ReachClass.Ok;

    private ReachClass Test(ReachTarget target)
    {
        Block[] blocks = [.. world.Censor.BlocksOf(index, target.Address)];
        bool isDropped = world.Censor.Banned.Contains(target.Address) || blocks.Any(block => block.DropsAllPackets);
        if (isDropped || world.At(target.Address) is not { AnswersProbes: true } server)
        {
            return ReachClass.Dark;
        }

        bool isProbe = kind == Observer.Probe;
        bool usesTls = kind != Url && target.Page.Length > 0;
        return target.Port == SshPort
            ? HasOpenSsh(server)
                ? ReachClass.Ok
                : ReachClass.Dark
            : blocks.Any(block => block.Kind == BlockKind.Port)
                ? isProbe && HasOpenSsh(server)
                    ? ReachClass.Port
                    : ReachClass.Dark
                : usesTls && Has(BlockCause.Name) && target.Domain != PageAddress.OtherName
                    ? isProbe
                        ? ReachClass.Name
                        : ReachClass.Dark
                    : usesTls && Has(BlockCause.Freeze)
                        ? ReachClass.Frozen
                        : ReachClass.Ok;

        bool Has(BlockCause cause) => blocks.Any(block => block.Cause == cause);
    }
}
