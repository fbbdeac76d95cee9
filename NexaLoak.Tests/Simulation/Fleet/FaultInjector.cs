using NexaLoak.Orchestrator.Features.Provisioning;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Carries out the faults of a scenario. It skips an impossible one, such as a command without a leader.</summary>
internal sealed class FaultInjector(World world, UserModel users, OperatorModel admin)
{
    private static readonly TimeSpan[] ClockJumps =
    [
        TimeSpan.FromDays(40),
        TimeSpan.FromDays(3),
        TimeSpan.FromMinutes(5),
        TimeSpan.FromHours(-2),
        TimeSpan.FromDays(-40),
    ];

    public void Inject(Fault fault)
    {
        Action? action = fault.Kind >= FaultKind.Overuse ? OfOperator(fault) : OfProvider(fault) ?? OfServer(fault);
        if (action is not null)
        {
            users.Browse();
            world.Seen.Add($"fault {fault.Kind}");
            action();
        }
    }

    private Server? Pick(Fault fault)
    {
        List<Server> running = world.Servers.FindAll(server =>
            server.Process is not null && server.Member is { } node && !world.Censor.Banned.Contains(node.Address)
        );
        List<Server> group = running.FindAll(server =>
            fault.Target switch
            {
                _ when fault.Kind is FaultKind.LeaderLinkCut or FaultKind.UpdatesStall => !world.Log.Voters.Contains(server),
                _ when fault.Kind is FaultKind.ServerVanishes => server.Account is not null,
                FaultTarget.Leader => server == world.Log.Leader,
                FaultTarget.Voter => world.Log.Voters.Contains(server),
                FaultTarget.Own => server.Account is null,
                FaultTarget.Rented => server.Account is not null,
                _ => true,
            }
        );
        group = group.Count > 0 ? group : running;
        return group.Count > 0 ? group[fault.Pick % group.Count] : null;
    }

    private Action? OfProvider(Fault fault)
    {
        CloudAccount account = world.Accounts[fault.Pick % world.Accounts.Count];
        return fault.Kind switch
        {
            FaultKind.ObserverOutage or FaultKind.AuthorityOutage or FaultKind.DnsOutage or FaultKind.DnsLosesAnswers or FaultKind.Surge =>
                () => Begin(fault, world.Faults, "the fleet"),
            >= FaultKind.CloudOutage and <= FaultKind.CloudServersNeverBoot when world.Scenario.HasCloud => () =>
                Begin(fault, account.Faults, account.Name),
            FaultKind.RecordDeleted when world.Records.Count > 1 => Once(fault, "", () =>
                world.Records.RemoveAt(fault.Pick % world.Records.Count)
            ),
            FaultKind.Takeover when world.Log is { Standby: not null, Leader: { } voter } => () => LoseVoter(fault, voter),
            >= FaultKind.AddressChange and <= FaultKind.SpareAddressLost => new AddressFaults(world, Reboot).Of(fault),
            FaultKind.Election => Once(fault, "", () => world.Log.Depose()),
            FaultKind.LeaderDiesMidway => Once(fault, "is armed", () => world.Log.ProposalsUntilDeath = 1 + (fault.Pick % 30)),
            _ => null,
        };
    }

    private Action? OfServer(Fault fault) =>
        Pick(fault) is not { } server
            ? null
            : fault.Kind switch
            {
                FaultKind.Crash when fault.IsPermanent => Once(fault, $"of {server.Name} for good", () => server.Stop(isFinal: true)),
                FaultKind.Crash => () => Reboot(fault, server),
                FaultKind.ServerVanishes when server.Account is { } account => Once(fault, server.Name, () => account.Destroy(server)),
                FaultKind.Partition or FaultKind.OneWayPartition or FaultKind.DnsBlocked => () => Begin(fault, server.Faults, server.Name),
                FaultKind.LeaderLinkCut or FaultKind.UpdatesStall => () => Begin(fault, server.Faults, server.Name),
                FaultKind.Ipv6Loss when server.Ipv6 is not null => () => Begin(fault, server.Faults, server.Name),
                FaultKind.SealKeyLost when world.Log.Voters.Any(other => other != server && other.ReadsSecrets) => Once(
                    fault,
                    $"by {server.Name}",
                    () =>
                    {
                        File.Delete(Path.Combine(server.Directory, "seal.key"));
                        server.Restart();
                    }
                ),
                FaultKind.Ban => () => Ban(fault, server, server.Member!.Address),

                // The fleet takes a check that fails on several servers for a fault of its settings, and leaves it to the operator.
                FaultKind.EngineHang
                or FaultKind.EgressLoss when world.Servers.TrueForAll(other => other.Process is null || other.IsSound) => fault.IsPermanent
                && server.Account is not null
                    ? Once(fault, $"of {server.Name} for good", () => server.Faults.Begin(fault.Kind, () => server.FailedUntil = world.Now))
                    : () => Begin(fault, server.Faults, server.Name, () => server.FailedUntil = world.Now),

                // The fleet cannot detect a majority of wrong clocks.
                FaultKind.ClockJump when world.Log.Voters.Count >= FleetScenario.UsualVoters && !world.Faults.Has(fault.Kind) => () =>
                    JumpClock(fault, server),
                _ => null,
            };

    private Action? OfOperator(Fault fault)
    {
        if (world.Log.ReadyLeader is not { } leader || Pick(fault) is not { Member: { } node } server)
        {
            return null;
        }

        int servers = Math.Max(world.Scenario.Founders, world.Scenario.Servers + fault.Variant(-2, -1, 1, 2));
        return fault.Kind switch
        {
            FaultKind.Overuse when server.IsConnected => Once(fault, $"at {server.Name}", () => users.Overuse(leader, server)),
            FaultKind.FalseTrafficReport when server.IsConnected => Once(fault, $"by {server.Name}", () => users.ReportFalsely(server)),
            (>= FaultKind.RenameProvider and <= FaultKind.BadCloudConfig)
            or FaultKind.ReplaceServer
            or FaultKind.Scale when !world.Scenario.HasCloud => null,
            FaultKind.RenameProvider => Configure(fault, () => admin.Configs.Rename(fault.Pick)),
            FaultKind.RotateCloudToken => Configure(fault, world.Accounts[fault.Pick % world.Accounts.Count].RotateToken),
            FaultKind.DuplicateProvider => Configure(fault, () => admin.Configs.Duplicate(fault.Pick)),
            FaultKind.ChangeObserverInterval => Configure(fault, () =>
                admin.Configs.ObserverInterval = TimeSpan.FromSeconds(fault.Variant(30, 60, 120, 300))
            ),
            FaultKind.BadCloudConfig => () => Misconfigure(fault),
            FaultKind.GoodVpnConfig => Once(fault, "", () => admin.ReviseVpnConfig(isBroken: false)),
            FaultKind.BadVpnConfig => Once(fault, "", () => admin.ReviseVpnConfig(isBroken: true)),
            FaultKind.GoodEngine or FaultKind.BadEngine => Once(fault, "", () =>
                admin.Upgrades.UpgradeEngine(fault.Kind is FaultKind.BadEngine, isDistributed: fault.Variant(true, false))
            ),
            FaultKind.GoodPackage => Once(fault, "", () => admin.Upgrades.Upgrade(PackageDefect.None, victim: null)),
            FaultKind.BadPackage => Once(fault, "", () =>
                admin.Upgrades.Upgrade(fault.Variant(Enum.GetValues<PackageDefect>().AsSpan(1)), fault.IsPermanent ? null : server)
            ),
            FaultKind.EditUsers => Once(fault, "", () =>
                users.Edit(world.Log.Voters.Where(voter => voter.IsConnected).Select(voter => voter.Process!))
            ),
            FaultKind.Operation => () => admin.Operate(fault.Pick),
            FaultKind.ChangeDomain => Once(fault, $"to {fault.Variant(World.Domains)}", () =>
                admin.ChangeDomain(fault.Variant(World.Domains))
            ),
            FaultKind.DryRun => Once(fault, "", () => users.DryRun(leader)),
            FaultKind.JoinByHand
                when world.Servers.Count(other => other is { Account: null, IsGone: false }) <= FleetScenario.UsualVoters => Once(
                fault,
                "",
                () => admin.JoinByHand()
            ),
            FaultKind.AddEntryServer => Once(fault, "", admin.SwitchEntryServer),
            FaultKind.RemoveServer when MachinePlanner.Count(world.Fleet) > world.Scenario.Founders => Once(fault, node.Name, () =>
                admin.Remove(node)
            ),
            FaultKind.ReplaceServer => Once(fault, node.Name, () => admin.Replace(node)),
            FaultKind.Scale => Once(fault, $"to {servers}", () => admin.Scale(servers)),
            FaultKind.CleanUp => Once(fault, "", admin.CleanUp),
            FaultKind.Restore => () => admin.Restore(fault.Pick),
            _ => null,
        };
    }

    private Action Once(Fault fault, string detail, Action action) =>
        () =>
        {
            world.Disturb($"{fault.Kind} {detail}".TrimEnd());
            action();
        };

    private Action Configure(Fault fault, Action change) => Once(fault, "", change + UploadConfigs);

    /// <summary>Without a leader, the operator's next visit sets them.</summary>
    private void UploadConfigs()
    {
        if (world.Log.ReadyLeader is { } leader)
        {
            admin.Configs.Upload(leader);
        }
    }

    private void Begin(Fault fault, ActiveFaults faults, string victim, Action? onEnd = null)
    {
        world.Disturb($"{fault.Kind} of {victim} for {fault.Duration}");
        Action end = faults.Begin(fault.Kind, () =>
        {
            world.Disturb($"{fault.Kind} of {victim} ends");
            onEnd?.Invoke();
        });
        world.After(fault.Duration, end);
    }

    /// <summary>The voter is down, cut off, or back before its network. The operator takes over soon.</summary>
    private void LoseVoter(Fault fault, Server voter)
    {
        (bool isDown, bool isCutOff) = fault.Variant((true, false), (false, true), (true, true));
        TimeSpan reaction = TimeSpan.FromSeconds(30 + (fault.Pick % 300));
        if (isDown)
        {
            Reboot(fault with { Kind = FaultKind.Crash, Duration = reaction + (fault.Duration / 2) }, voter);
        }

        if (isCutOff)
        {
            Begin(fault with { Kind = FaultKind.Partition, Duration = reaction + fault.Duration }, voter.Faults, voter.Name);
        }

        world.After(reaction, () => admin.TryTakeOver());
    }

    private void Reboot(Fault fault, Server server)
    {
        server.Stop(isFinal: false);
        Begin(fault, server.Faults, server.Name, () =>
        {
            server.FailedUntil = world.Now;
            server.Start();
        });
    }

    private void Ban(Fault fault, Server server, string address)
    {
        world.Censor.Banned.Add(address);
        world.Censor.EverBanned.Add(address);
        if (fault.IsPermanent)
        {
            world.Disturb($"Ban of {server.Name} at {address} for good");
            return;
        }

        Begin(fault, server.Faults, server.Name, () =>
        {
            server.FailedUntil = world.Now;
            world.Censor.Banned.Remove(address);
        });
    }

    private void JumpClock(Fault fault, Server server)
    {
        server.ClockOffset = fault.Variant<TimeSpan>(ClockJumps);
        Begin(fault, world.Faults, $"{server.Name} by {server.ClockOffset}", () => server.ClockOffset = TimeSpan.Zero);
    }

    private void Misconfigure(Fault fault)
    {
        admin.Configs.Mistake = fault.Pick;
        Begin(fault, world.Faults, $"kind {fault.Pick % 4}", UploadConfigs);
        UploadConfigs();
    }
}
