using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>
/// The banned addresses, and an observer that tests the servers from two networks behind the censor. A <see cref="CensorCampaign"/> adds
/// blocks by network, and its own observers.
/// </summary>
internal sealed class Censor(World world) : IReachSourceReader, IReachSource
{
    public const string Control = "192.0.2.1";

    private static readonly string[] Networks = ["AS1", "AS2"];

    public HashSet<string> Banned { get; } = [];

    public HashSet<string> EverBanned { get; } = [];

    public List<Block> Active { get; } = [];

    public List<InsideObserver> Observers { get; } = [];

    /// <summary>Creates a node's reader of the observer config from its clock, in place of these simulated observers.</summary>
    public Func<TimeProvider, IReachSourceReader>? RealReader { get; set; }

    /// <summary>The number of the server that is inside the country, if any.</summary>
    public int? DomesticServer { get; set; }

    public bool IsCampaign => Observers.Count > 0;

    public string Key => "simulated";

    public string Name => "inside";

    public string Kind { get; set; } = Observer.OwnUrl;

    public IReachSource Read(string name, SettingsSection section)
    {
        section.Text(Key);
        return Observers.Find(observer => observer.Name == name) ?? (IReachSource)this;
    }

    public bool IsDomestic(string address) => DomesticServer is not null && world.At(address)?.Number == DomesticServer;

    /// <summary>The blocks between a network and an address, in the order in which a client meets them.</summary>
    public IEnumerable<Block> BlocksOf(int network, string address) =>
        Active.Where(block => block.Network == network && !IsDomestic(address) && block.Covers(address)).OrderBy(block => block.Kind);

    /// <summary>Whether the fleet has a reason to give up an address: a block other than a shutdown, or a lie.</summary>
    public bool Hinders(string address) =>
        Banned.Contains(address)
        || Active.Exists(block =>
            block.Kind == BlockKind.ObserverLies || (block.Kind != BlockKind.Shutdown && !IsDomestic(address) && block.Covers(address))
        );

    public Task<ReachResult?> LookAsync(IReadOnlyList<ReachTarget> servers, CancellationToken cancellationToken)
    {
        ReachSight[] sights =
        [
            .. servers.Select(server => new ReachSight
            {
                Node = server.Node,
                Address = server.Address,
                Reach = Test(server.Address),
            }),
        ];
        return Task.FromResult<ReachResult?>(
            world.Faults.Has(FaultKind.ObserverOutage)
                ? new ReachResult([], "The observer does not answer.")
                : new ReachResult([.. Networks.Select(network => new ReachRound($"{Name}/{network}", network, "IR", sights))])
        );
    }

    private ReachClass Test(string address) =>
        address == Control || (world.AnswersProbes(address) && !Banned.Contains(address)) ? ReachClass.Ok : ReachClass.Dark;
}
