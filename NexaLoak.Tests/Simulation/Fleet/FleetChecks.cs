using System.Collections.Immutable;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Compares the fleet with the world after each step. Some invariants may be false for a limited time.</summary>
internal sealed class FleetChecks(World world, UserModel users, UserApps apps, OperatorModel admin, AccessCheck access)
{
    private const int MaxChangesWithoutCause = 20_000;
    private const int PassesPerLimit = 12;

    // Five rounds of the observers confirm a ban or its end, and a step may delay each round by one interval.
    private const int BanRounds = 12;

    private static readonly TimeSpan FoundingLimit = TimeSpan.FromHours(1);
    private static readonly TimeSpan StatusLimit = TimeSpan.FromSeconds(60);

    // A service that has failed repeatedly must serve for ten minutes before it is published again.
    private static readonly TimeSpan DnsLimit = TimeSpan.FromMinutes(15);

    // After three transfers in a day, a leader waits 30 minutes before the next one.
    private static readonly TimeSpan TransferLimit = TimeSpan.FromMinutes(45);

    // The fleet waits up to six hours before it orders again after failures, and deletes three servers an hour.
    private static readonly TimeSpan RepairLimit = TimeSpan.FromHours(12);

    private readonly UpgradeCheck _upgrades = new(world);
    private readonly SecretsCheck _secrets = new(world);
    private readonly WaitCheck _waits = new(world);
    private readonly AddressCheck _addresses = new(world);
    private readonly RouteCheck _routes = new(world);
    private Dictionary<(Invariant Invariant, string Subject), TimeSpan> _open = [];
    private Dictionary<(Invariant Invariant, string Subject), TimeSpan> _previous = [];

    /// <summary>The longest step that leaves the fleet enough passes to meet the open time limits.</summary>
    public TimeSpan MaxStep { get; private set; }

    /// <summary>What keeps the fleet from being fully recovered, or null.</summary>
    public string? Unsettled { get; private set; }

    private TimeSpan BanDelay => BanRounds * admin.Configs.ObserverInterval;

    private TimeSpan PublishingLimit =>
        DnsLimit + BanDelay + (world.Servers.Exists(server => server.Faults.Has(FaultKind.DnsBlocked)) ? TransferLimit : TimeSpan.Zero);

    private bool CanChangeDns =>
        !world.Faults.Has(FaultKind.DnsOutage)
        && world.Log.Voters.Any(voter => voter.IsConnected && !voter.Faults.Has(FaultKind.DnsBlocked));

    private bool HasWorkingRecord =>
        world.Records.Exists(record =>
            world.At(record.Address) is { ServesLatest: true, IsEntry: false } && world.GivesPages(record.Address)
        );

    private bool CanObserve => !world.Faults.Has(FaultKind.ObserverOutage) && world.Censor.Active.Count == 0;

    private bool CanProvision =>
        !world.Faults.Has(FaultKind.BadCloudConfig)
        && world.Accounts.All(account => account.Faults.IsEmpty)
        && !DeletionRules.ArePaused(world.Fleet, world.Log.Term);

    public void Run()
    {
        (_previous, _open, MaxStep, Unsettled) = (_open, [], TimeSpan.MaxValue, null);
        users.Check();
        if (
            world.Servers.FindAll(server => server is { IsConnected: true, IsSound: true, IsStoppedByConfig: true }) is
            { Count: > 1 } stopped
        )
        {
            world.Fail(
                Invariant.OneConfigStopsOneServer,
                $"A VPN config or an engine has stopped {string.Join(", ", stopped.Select(server => server.Name))}."
            );
        }

        if (world.ChangesSinceDisturbance > MaxChangesWithoutCause)
        {
            world.Fail(Invariant.FleetSettles, "The fleet keeps changing its state without a cause.");
        }

        Watch(_upgrades.Find());
        Watch(_addresses.Find());
        Watch(TakeoverCheck.Find(world));
        if (world.Log.Leader is { Process: { } node } leader)
        {
            CheckStatus(node);
            Watch(_secrets.Find(leader));
            Watch(_waits.Find(node));
        }

        if (!world.IsFounded)
        {
            Watch(Invariant.FleetSettles, "founding", FoundingLimit, "The fleet has no first config.");
            return;
        }

        if (world.Log.ReadyLeader is null || !world.Fleet.Membership.Unconfirmed.IsEmpty || !CanChangeDns || !CanObserve)
        {
            Wait("The fleet has no leader, confirmation, DNS provider or observer.");
            return;
        }

        CheckDns();
        Watch(_addresses.FindUnusedSpares(PublishingLimit));
        CheckAccess();
        if (CanProvision)
        {
            CheckRepairs();
        }
        else
        {
            Wait("The fleet cannot create or delete servers.");
        }
    }

    private void Wait(string reason)
    {
        Unsettled ??= reason;
        MaxStep = TimeSpan.FromTicks(Math.Min(MaxStep.Ticks, 2 * TimeSpan.TicksPerHour));
    }

    private void Watch(IEnumerable<Lapse> lapses)
    {
        foreach (Lapse lapse in lapses)
        {
            Watch(lapse.Invariant, lapse.Subject, lapse.Limit, lapse.Problem);
        }
    }

    private void Watch(Invariant invariant, string subject, TimeSpan limit, string problem)
    {
        TimeSpan since = _open[(invariant, subject)] = _previous.GetValueOrDefault((invariant, subject), world.Now);
        Wait(problem);
        MaxStep = TimeSpan.FromTicks(Math.Min(MaxStep.Ticks, limit.Ticks / PassesPerLimit));
        if (world.Now - since > limit && world.Now - world.DisturbedAt > limit)
        {
            world.Fail(invariant, $"{problem} This has lasted for more than {limit}.");
        }
    }

    /// <summary>Also beside other findings, the status must not show a failing published server as plainly healthy.</summary>
    private void CheckStatus(NodeProcess leader)
    {
        FleetSummary? status = null;
        foreach (DomainRecord record in world.Records)
        {
            bool isBanned = world.Censor.Banned.Contains(record.Address);
            string? problem =
                world.At(record.Address) is not { Works: true } server ? "gives no page"
                : isBanned
                    ? world.Faults.Has(FaultKind.ObserverOutage) ? null
                        : "is banned"
                : server.IsEntry ? null
                : users.FindWrongAccess(server) is { } user ? $"has the wrong access for {user}"
                : apps.FindRefusedLinks(server) is { } reason ? $"refuses the current links ({reason})"
                : null;
            if (problem is null)
            {
                continue;
            }

            status ??= leader.Get<StatusReader>().Summarize();
            bool isHealthy = status.Servers.Any(one => one.Address == record.Address && one is { State: ServerState.Healthy, Why: "" });
            if (status.Verdict.Level == VerdictLevel.Well || isHealthy)
            {
                string shown =
                    $"{record.Owner!.Node} is published and {problem}, but the status shows it as healthy: {status.Verdict.Headline}.";
                Watch(Invariant.StatusIsTrue, record.Address, isBanned ? StatusLimit + BanDelay : StatusLimit, shown);
            }
        }
    }

    private void CheckDns()
    {
        FleetData fleet = world.Fleet;
        bool isLeaderBlocked = world.Log.Leader!.Faults.Has(FaultKind.DnsBlocked);
        TimeSpan limit = PublishingLimit;

        // While no published address works, the others wait for a successor.
        bool isHeld = !HasWorkingRecord;
        Watch(isHeld ? [] : _routes.Find(limit));
        foreach (DomainRecord record in world.Records.Where(record => IsDetectablyBad(record.Address) && (!isHeld || CanProvision)))
        {
            Watch(
                Invariant.DnsRecovers,
                $"{record.Address} {isHeld}",
                isHeld ? RepairLimit : limit,
                $"{record.Owner!.Node} gives no page, and is in DNS."
            );
        }

        foreach (
            Server server in world.Servers.Where(server => server.IsConnected && world.Records.Count < ReconcilerOptions.UsualMostPublished)
        )
        {
            if (
                Serves(server) is { } node
                && server.HasLatestAccess
                && !world.Records.Exists(record => record.Address == node.Address)
                && !fleet.Machines.IsTested(node.Name)
            )
            {
                bool awaitsOperator = admin.MustClearBan(node);
                Watch(
                    Invariant.DnsRecovers,
                    $"{node.Name} {awaitsOperator}",
                    awaitsOperator ? RepairLimit : limit,
                    $"{node.Name} serves, and is not in DNS."
                );
            }
        }

        // A transfer takes several passes that commit nothing.
        MaxStep = isLeaderBlocked && _open.Count > 0 ? TimeSpan.FromTicks(Math.Min(MaxStep.Ticks, TimeSpan.TicksPerMinute)) : MaxStep;
    }

    /// <summary>Links and URLs with a name depend on its records, so they get as much time as DNS.</summary>
    private void CheckAccess()
    {
        if (HasWorkingRecord)
        {
            foreach ((string subject, string problem) in access.FindUnannounced())
            {
                Watch(Invariant.UsersKeepAccess, subject, PublishingLimit, problem);
            }
        }
    }

    /// <summary>During a partition only a server's port can be tested. The status must show the partition meanwhile.</summary>
    private bool IsDetectablyBad(string address) =>
        world.Censor.Banned.Contains(address)
        || (!world.GivesPages(address) && world.At(address) is not { CanTalk: false, AnswersProbes: true });

    private FleetNode? Serves(Server server) => server.Member is { DrainedUnixMs: 0 } node && world.GivesPages(node.Address) ? node : null;

    private void CheckRepairs()
    {
        int serving = 0;
        foreach (Server server in world.Servers)
        {
            if (Serves(server) is not null)
            {
                serving += server.IsEntry ? 0 : 1;
            }
            else if (server.Account is not null)
            {
                Watch(
                    Invariant.BillRecovers,
                    CloudAccount.IdOf(server),
                    RepairLimit,
                    $"{server.Order!.Name} is billed, and does not serve."
                );
            }
        }

        foreach (
            Machine machine in world.Fleet.Machines.Machines.Values.Where(machine =>
                machine.Stage is not (MachineStage.Serving or MachineStage.Gone)
            )
        )
        {
            Watch(Invariant.FleetSettles, machine.Id, RepairLimit, $"{machine.Name} is still {machine.Stage}: {machine.Note}");
        }

        int? wanted = world.Scenario.Autoscales ? world.Scenario.Servers : admin.Wanted;
        if (serving < wanted)
        {
            Watch(Invariant.CapacityRecovers, "", RepairLimit, $"{serving} of {wanted} servers serve.");
        }

        int voters = world.Log.Voters.Count(voter => !voter.IsGone);
        if (voters < Math.Min(serving, FleetScenario.UsualVoters))
        {
            Watch(Invariant.VotesRecover, "", RepairLimit, $"{voters} voters are left among {serving} servers.");
        }

        admin.Wanted ??= Unsettled is null ? Math.Min(serving, world.Scenario.Servers) : null;
    }
}
