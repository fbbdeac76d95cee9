using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Membership.Leaving;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The operator's commands. Every two hours the operator also does the chores that the fleet cannot do itself.</summary>
internal sealed class OperatorModel(World world, UserModel users, UserApps apps, OperatorApi api)
{
    private const int KeptBackups = 7;

    private static readonly TimeSpan VisitInterval = TimeSpan.FromHours(2);
    private static readonly TimeSpan RestartInterval = TimeSpan.FromSeconds(30);

    private readonly List<Backup> _backups = [];
    private readonly OperatorAddresses _addresses = new(world, api);
    private TimeSpan _visitAt;
    private bool _owesScaling = true;
    private int _serial;

    public OperatorConfigs Configs { get; } = new(world);

    public Founding Founding => field ??= new(world, users, api, Configs);

    public OperatorUpgrades Upgrades { get; } = new(world, api);

    public OperatorRemedies Remedies => field ??= new(world, users, api, this);

    /// <summary>How many servers should serve. Null after the operator has changed the number, until the fleet has settled.</summary>
    public int? Wanted { get; set; }

    private NodeProcess Leader => world.Log.Leader!.Process!;

    public void ReviseVpnConfig(bool isBroken) =>
        api.Call(
            VpnOperations.SetTemplate,
            new() { ["content"] = VpnTemplates.Revise(world.Fleet.LatestDocument.Text, isBroken, ++_serial) }
        );

    public void Operate(int seed)
    {
        var input = new OperatorInput(seed);
        if (DrawnOperations.Draw(world.Fleet, input) is (ApiOperation operation, JsonObject request))
        {
            world.Disturb($"{operation.Id} {input}".TrimEnd());
            api.Call(operation, request, insists: input.Pick([true, false]));
        }

        if (
            VpnRevisions.HasQueued(world.Fleet)
            && !DrawnOperations.HasBrokenCandidate(world.Fleet)
            && input.Pick([true, false, false, false])
        )
        {
            world.Disturb("the operator does not wait for the rollout");
            api.Call(VpnRolloutOperations.Force, []);
        }
    }

    /// <summary>Edits the domain in each server's file and restarts its node, one server at a time.</summary>
    public void ChangeDomain(string domain)
    {
        world.Domain = domain;
        foreach ((int index, Server server) in world.Servers.Index())
        {
            world.After(index * RestartInterval, () =>
            {
                world.Disturb($"the operator restarts {server.Name} with the domain {world.Domain}");
                server.Domain = world.Domain;
                server.Restart();
            });
        }
    }

    public Server JoinByHand() => JoinByHand(world);

    public static Server JoinByHand(World world)
    {
        var shells = new ServerShells(world);
        Server server = world.AddServer();
        string name = $"own{server.Number}";
        IJoinTokens tokens = world.Log.Leader!.Process!.Get<IJoinTokens>();
        Task<string> token = tokens.MakeAsync(name, "", TimeSpan.FromMinutes(5), secret: null, CancellationToken.None);
        token.Finish();
        shells.Join(server, name, token.Result);
        return server;
    }

    /// <summary>Adds an entry server, or turns the one that the fleet has into an exit node.</summary>
    public void SwitchEntryServer()
    {
        Server? entry = world.Servers.Find(server => server.IsEntry);
        api.Call(entry is null ? EntryOperations.Enable : EntryOperations.Disable, new() { ["name"] = (entry ?? JoinByHand()).Name });
    }

    public void Remove(FleetNode node)
    {
        Release(node);
        Wanted = null;
        Leader.Request(new Command { RemoveNode = MachineOrders.Leave(node.Name, MachineOrders.UsualWait, Leader.Proposer.NowUnixMs) });
    }

    public void Replace(FleetNode node) =>
        WithOrders(orders =>
        {
            Release(node);
            return Internals.CreateAsync(
                orders,
                MachineNeed.IdOf($"{++_serial}"),
                new CreateOrderRequest(node.Name),
                withChecks: false,
                CancellationToken.None
            );
        });

    public bool Scale(int servers)
    {
        Wanted = null;
        return WithOrders(orders => orders.ScaleAsync(world.Fleet, servers, MachineOrders.UsualWait, CancellationToken.None));
    }

    /// <summary>Removes the operator's own servers that are lost for good, and returns to the usual number of servers.</summary>
    public void CleanUp()
    {
        foreach (FleetNode node in world.Fleet.Nodes.Values.Where(node => world.Fleet.Machines.Of(node.Name) is null))
        {
            if (IsLost(node) && node.RemovalDueUnixMs == 0 && world.Exits.Any(exit => exit.ServesLatest))
            {
                Remove(node);
            }
        }

        _owesScaling = true;
    }

    public void BackUpNow() => _backups.Add(Backup.Of(world));

    /// <summary>All voters are lost, and a new one starts from a backup.</summary>
    public void Restore(int age)
    {
        Backup backup = _backups[^(1 + (age % _backups.Count))];
        (FleetData fleet, _, ulong term, TimeSpan at) = backup;
        IEnumerable<string> names = world.Fleet.Names.Served;
        foreach (Server lost in world.Log.Voters.Concat(world.Servers.Where(server => server.Fork is not null)))
        {
            lost.Stop(isFinal: true);
        }

        Server voter = AddOwnVoter(JoinCommands.NextId(fleet, fleet.Membership.Voters.Max));
        world.Disturb($"the operator restores the backup of day {at.Days} {at:hh\\:mm} on {voter.Name}");
        world.Log.Restore(backup.RestoreOn(voter, world.UnixMs), term, voter);
        world.Log.Elect();
        world.Log.Exchange();
        voter.Process!.Follow();
        FollowLoss(fleet, at, names);
        BeginHistory();
    }

    /// <summary>Takes over on a server whose status advises it.</summary>
    public bool TryTakeOver()
    {
        if (
            world.Log.Voters.FirstOrDefault(AdvisesTakeover) is not { Process: { } node } member
            || !Try(
                TakeoverOperations.TakeOver.RunAsync(
                    new EmptyRequest(),
                    Internals.Request(node.Services, isDryRun: false, CancellationToken.None)
                )
            )
        )
        {
            return false;
        }

        (FleetView lost, FleetView kept, TimeSpan heardAt) = (world.Log.State.View, member.Replica.View, member.ReceivedAt);
        world.Disturb($"the operator takes over on {member.Name}, which loses {lost.AppliedIndex - kept.AppliedIndex} entries");
        world.Seen.Add(TakeoverOperations.TakeOver.Id);
        world.Log.TakeOver(member, node.Get<Standing>().TakeoverEpoch);
        member.Restart();
        world.Log.Elect();
        world.Log.Exchange();
        member.Process!.Follow();
        if (kept.AppliedIndex < lost.AppliedIndex)
        {
            FollowLoss(kept.Fleet, heardAt, lost.Fleet.Names.Served);
        }

        BeginHistory();
        return true;
    }

    /// <summary>Only the operator ends a ban that the operator has confirmed and no observer has seen.</summary>
    public bool MustClearBan(FleetNode node) => world.Fleet.Bans.Of(node) is { IsConfirmed: true, Networks.IsEmpty: true };

    public void Visit()
    {
        if (!world.IsFounded)
        {
            Founding.Advance();
            _visitAt = world.Now + TimeSpan.FromMinutes(1);
        }

        _addresses.NameMoved();
        if (world.Now < _visitAt)
        {
            return;
        }

        _visitAt = world.Now + VisitInterval;
        if (world.Log.ReadyLeader is not null)
        {
            BackUp();
            DoChores();
        }
        else if (
            !TryTakeOver()
            && (
                2 * world.Log.Electors.Count(voter => !voter.IsGone) <= world.Log.Electors.Count()
                || world.Log.Voters.All(voter => voter.IsGone || voter is { Process: not null, ReadsSecrets: false })
            )
        )
        {
            Restore(age: 0);
        }
    }

    private static bool AdvisesTakeover(Server server) =>
        server.CanTalk
        && server.Process!.Get<StatusReader>().Summarize().Verdict.You.Contains("'nexaloak node takeover'", StringComparison.Ordinal);

    /// <summary>A stated loss: the state of an earlier time may lack a change that the apps have followed since.</summary>
    private void FollowLoss(FleetData kept, TimeSpan at, IEnumerable<string> names)
    {
        users.FollowRestore(at);
        if (api.ChangedAt >= at || kept.VpnRollout.IsActive || !kept.Names.Served.SetEquals(names))
        {
            apps.Reinstall();
        }
    }

    private void BeginHistory()
    {
        _backups.Clear();
        BackUpNow();
        (Wanted, _owesScaling) = (null, true);
    }

    private Server AddOwnVoter(ulong raftId)
    {
        Server server = world.AddServer();
        server.Found(raftId);
        server.Start();
        return server;
    }

    private void Release(FleetNode node) => world.Servers.Find(server => server.Key == node.Profile.Key)?.IsReleased = true;

    private void BackUp()
    {
        if (_backups.Count == 0 || world.Now - _backups[^1].At >= TimeSpan.FromDays(1))
        {
            BackUpNow();
            _backups.RemoveRange(0, Math.Max(0, _backups.Count - KeptBackups));
        }
    }

    private void DoChores()
    {
        if (Configs.Upload(Leader))
        {
            world.Disturb("the operator sets the configs again");
        }

        if (!world.Fleet.Membership.Unconfirmed.IsEmpty)
        {
            Chore("confirms the servers", new Command { ConfirmNodes = new ConfirmNodes() });
            return;
        }

        if (DeletionRules.ArePaused(world.Fleet, world.Log.Term))
        {
            AllowDeletions();
        }

        if (MachineGates.IsFollowed(world.Fleet, world.UnixMs))
        {
            Chore("resumes orders", new Command { ResumeOrders = new ResumeOrders() });
        }

        ClearBans();
        Undrain();
        _addresses.KeepSpares();
        ForgetStuckDeletions();
        AdmitSpares();
        Upgrades.Finish();
        if (!world.Scenario.HasCloud)
        {
            BuyServers();
        }
        else if (_owesScaling && !world.Faults.Has(FaultKind.BadCloudConfig))
        {
            world.Disturb($"the operator scales to {world.Scenario.Servers}");
            _owesScaling = !Scale(world.Scenario.Servers) && MachinePlanner.Count(world.Fleet) < world.Scenario.Servers;
        }
    }

    private bool IsLost(FleetNode node) =>
        !world.Servers.Exists(server => server.Key == node.Profile.Key && !server.IsGone) || world.Censor.Banned.Contains(node.Address);

    /// <summary>The operator believes a status that says that there is nothing to do.</summary>
    private void BuyServers()
    {
        FleetNode[] staying = [.. world.Fleet.Nodes.Values.Where(node => node.RemovalDueUnixMs == 0)];
        int missing = world.Scenario.Servers - staying.Count(node => !node.IsEntry && !IsLost(node));
        if (
            _owesScaling
            || ((missing > 0 || staying.Any(IsLost)) && Leader.Get<StatusReader>().Summarize().Verdict.You != Wait.NothingToDo.Text)
        )
        {
            world.Disturb($"the operator removes lost servers, and buys {Math.Max(0, missing)}");
            CleanUp();
            for (_owesScaling = false; missing > 0; missing--)
            {
                JoinByHand();
            }
        }
    }

    /// <summary>After a restore, the operator gives up the servers that the backup does not know.</summary>
    private void AllowDeletions()
    {
        DeletionService deletions = Leader.Get<DeletionService>();
        world.Disturb("the operator deletes unknown servers and allows deletions");
        foreach (UnknownServer unknown in world.Fleet.Machines.Deletions.Unknown.Values.Where(one => one.Decision == ServerDecision.None))
        {
            world.Servers.Find(server => CloudAccount.IdOf(server) == unknown.Id)?.IsReleased = true;
            Try(deletions.DeleteAsync(unknown.Handle, CancellationToken.None));
        }

        foreach (TrackedAddress address in world.Fleet.Machines.Costs.Addresses.Values.Where(address => address.IsUndecided))
        {
            Try(deletions.DeleteAsync(address.Address, CancellationToken.None));
        }

        world.Servers.FindAll(server => server is { Account: null, Member: null }).ForEach(world.Destroy);
        if (!world.Faults.Has(FaultKind.BadCloudConfig) && !Try(deletions.AllowAsync(CancellationToken.None)))
        {
            RemoveDisplaced();
        }
    }

    /// <summary>The backup may have members whose addresses the provider has given to newer servers since.</summary>
    private void RemoveDisplaced()
    {
        foreach (FleetNode node in world.Fleet.Nodes.Values)
        {
            if (world.At(node.Address) is { } server && server.Key != node.Profile.Key)
            {
                Remove(node);
            }
        }
    }

    /// <summary>After a token was rotated, the fleet cannot confirm that a server is gone which the new token has never listed.</summary>
    private void ForgetStuckDeletions()
    {
        foreach (Machine machine in world.Fleet.Machines.Machines.Values.Where(machine => machine.Stage == MachineStage.Deleting))
        {
            if (
                machine.Note.StartsWith("no entry of the cloud config lists", StringComparison.Ordinal)
                && !world.Servers.Exists(server => server.Order?.Id == machine.Id)
            )
            {
                world.Disturb($"the operator forgets {machine.Name}");
                Try(Leader.Get<DeletionService>().ForgetAsync(machine.Name, CancellationToken.None));
            }
        }
    }

    private void ClearBans()
    {
        foreach (FleetNode node in world.Fleet.Nodes.Values.Where(node => MustClearBan(node) && world.GivesPages(node.Address)))
        {
            Chore($"clears the ban of {node.Name}", new Command { SettleBan = new SettleBan { Name = node.Name } });
        }
    }

    private void Undrain()
    {
        foreach (FleetNode node in world.Fleet.Nodes.Values.Where(node => node is { DrainedUnixMs: not 0, RemovalDueUnixMs: 0 }))
        {
            world.Disturb($"the operator undrains {node.Name}");
            api.Call(LeavingOperations.Undrain, new() { ["name"] = node.Name });
        }
    }

    private void AdmitSpares()
    {
        int missing = world.Scenario.Spares - Spares.Of(world.Fleet).Count();
        AdmissionRecord[] admissions =
        [
            .. Spares
                .Candidates(world.Fleet)
                .Take(missing)
                .Select(node => new AdmissionRecord
                {
                    Node = node.Name,
                    Certificate = "certificate",
                    Revocation = $"revocation {++_serial}",
                }),
        ];
        if (admissions.Length > 0)
        {
            Chore(
                $"admits {string.Join(", ", admissions.Select(one => one.Node))}",
                new Command { AdmitNodes = new AdmitNodes { Admissions = { admissions } } }
            );
        }
    }

    private void Chore(string text, Command command)
    {
        world.Disturb($"the operator {text}");
        Leader.Request(command);
    }

    /// <summary>An order would wait until the leader has passed on the limits of a new config.</summary>
    private bool WithOrders(Func<OrderService, Task> order) =>
        Leader.Get<CloudPlanReader>().Current.Limits == world.Fleet.Machines.Limits && Try(order(Leader.Get<OrderService>()));

    private bool Try(Task request)
    {
        try
        {
            request.Finish();
            return true;
        }
        catch (OperatorException refusal)
        {
            world.Note($"the operator is refused: {refusal.Message}");
            return false;
        }
    }
}
