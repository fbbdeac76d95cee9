using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Alerts;
using NexaLoak.Orchestrator.Fleet.Announcements;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Domain;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Machines;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet.Mesh.Static;
using NexaLoak.Orchestrator.Fleet.Nodes;
using NexaLoak.Orchestrator.Fleet.Operations;
using NexaLoak.Orchestrator.Fleet.Pools;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Upgrades;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Versions;
using NexaLoak.Orchestrator.Fleet.Vitals;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>Applies commands to the state: pure functions of both, and of the term in which the command was committed.</summary>
internal static class FleetCommands
{
    /// <summary>Applies one command; a command that can't be carried out is refused and changes nothing.</summary>
    public static Transition Apply(FleetData fleet, Command command, ulong committedTerm)
    {
        if (!FleetRules.IsTime(command.TimeUnixMs))
        {
            return Transition.Refused(fleet, "The command's time is out of range.");
        }

        if (!CommandKinds.IsAgreed(fleet, command.KindCase))
        {
            return Transition.Refused(fleet, "Not every node is known to know this kind of command: run the same version on all of them.");
        }

        if (IsLeaderOnly(command.KindCase) && command.Term != committedTerm)
        {
            return Transition.Refused(fleet, $"The command was made in term {command.Term} and committed in term {committedTerm}.");
        }

        if (command.Action.Length == 0 || !CommandKinds.IsAgreed(fleet, Command.KindOneofCase.SaveToken))
        {
            return CarryOut(fleet, command, committedTerm);
        }

        if (fleet.Access.HasDone(command.RequestId))
        {
            return Transition.Accepted(fleet);
        }

        Transition done = CarryOut(fleet, command, committedTerm);
        return done.Reply.Accepted ? done with { Fleet = done.Fleet with { Access = done.Fleet.Access.With(command) } } : done;
    }

    private static Transition CarryOut(FleetData fleet, Command command, ulong committedTerm)
    {
        if (Revisions.IsStale(fleet, command))
        {
            return Transition.Refused(fleet, "Another change to the same item came first, so this one was not applied. Try again.");
        }

        var origin = new CommandOrigin(command.Proposer, committedTerm, command.TimeUnixMs);
        return command.KindCase switch
        {
            Command.KindOneofCase.RegisterNode => NodeCommands.Register(fleet, command.RegisterNode, origin),
            Command.KindOneofCase.ReportHealth => NodeCommands.ReportHealth(fleet, command.ReportHealth, origin),
            Command.KindOneofCase.JudgeNode => NodeCommands.Judge(fleet, command.JudgeNode, origin),
            Command.KindOneofCase.BeginOperation => OperationCommands.Begin(fleet, command.BeginOperation, origin),
            Command.KindOneofCase.CompleteOperation => OperationCommands.Complete(fleet, command.CompleteOperation, origin),
            Command.KindOneofCase.ReportDomain => DomainCommands.Report(fleet, command.ReportDomain, origin),
            Command.KindOneofCase.AnnounceKinds => Transition.Refused(fleet, "Noted. An announcement changes nothing."),
            Command.KindOneofCase.AgreeOnKinds => CommandKinds.Agree(fleet, command.AgreeOnKinds),
            Command.KindOneofCase.ReportServices => ServiceCommands.Report(fleet, command.ReportServices, origin),
            Command.KindOneofCase.JudgeService => ServiceCommands.Judge(fleet, command.JudgeService, origin),
            Command.KindOneofCase.SetVpnConfiguration => AfterVpnChange(fleet, VpnCommands.Set(fleet, command.SetVpnConfiguration, origin)),
            Command.KindOneofCase.ServeName => NameCommands.Serve(fleet, command.ServeName, origin),
            Command.KindOneofCase.RetireName => NameCommands.Retire(fleet, command.RetireName, origin),
            Command.KindOneofCase.ReportRecords => NameCommands.Report(fleet, command.ReportRecords, origin),
            Command.KindOneofCase.AdoptRecords => NameCommands.Adopt(fleet, command.AdoptRecords, origin),
            Command.KindOneofCase.ReportDocument => VpnCommands.Report(fleet, command.ReportDocument, origin),
            Command.KindOneofCase.DescribeNode => MembershipCommands.Describe(fleet, command.DescribeNode, origin),
            Command.KindOneofCase.OfferJoin => JoinCommands.Offer(fleet, command.OfferJoin, origin),
            Command.KindOneofCase.JoinFleet => JoinCommands.Join(fleet, command.JoinFleet, origin),
            Command.KindOneofCase.ContestOffer => JoinCommands.Contest(fleet, command.ContestOffer, origin),
            Command.KindOneofCase.RelayReport => MembershipCommands.Relay(fleet, command.RelayReport, origin),
            Command.KindOneofCase.DrainNode => LeaveCommands.Drain(fleet, command.DrainNode, origin),
            Command.KindOneofCase.RemoveNode => LeaveCommands.Remove(fleet, command.RemoveNode, origin),
            Command.KindOneofCase.ForgetNode => LeaveCommands.Forget(fleet, command.ForgetNode, origin),
            Command.KindOneofCase.SetVoters => MembershipCommands.SetVoters(fleet, command.SetVoters, origin),
            Command.KindOneofCase.AdmitNodes => MembershipCommands.Admit(fleet, command.AdmitNodes),
            Command.KindOneofCase.SummonNode => MembershipCommands.Summon(fleet, command.SummonNode, origin),
            Command.KindOneofCase.SetSecret => SecretCommands.Set(fleet, command.SetSecret, origin),
            Command.KindOneofCase.ReplaceStateKey => SecretCommands.ReplaceKey(fleet, command.ReplaceStateKey),
            Command.KindOneofCase.BeginRollout => UpgradeCommands.Begin(fleet, command.BeginRollout, origin),
            Command.KindOneofCase.StepRollout => UpgradeCommands.Step(fleet, command.StepRollout, origin),
            Command.KindOneofCase.ReportInstall => UpgradeCommands.Report(fleet, command.ReportInstall, origin),
            Command.KindOneofCase.EndRollout => UpgradeCommands.End(fleet),
            Command.KindOneofCase.ReportReach => BanCommands.Report(fleet, command.ReportReach, origin),
            Command.KindOneofCase.JudgeBan => BanCommands.Judge(fleet, command.JudgeBan, origin),
            Command.KindOneofCase.SettleBan => BanCommands.Settle(fleet, command.SettleBan, origin),
            Command.KindOneofCase.ReportConnections => BanCommands.Use(fleet, command.ReportConnections, origin),
            Command.KindOneofCase.OpenPage => ProbeCommands.OpenPage(fleet, command.OpenPage),
            Command.KindOneofCase.AdmitProbe => ProbeCommands.Admit(fleet, command.AdmitProbe),
            Command.KindOneofCase.ReportProbe => ProbeCommands.Report(fleet, command.ReportProbe, origin),
            Command.KindOneofCase.NameObservers => BanCommands.Name(fleet, command.NameObservers),
            Command.KindOneofCase.AnnounceIpv6 => NodeCommands.AnnounceIpv6(fleet, command.AnnounceIpv6.Address, origin),
            Command.KindOneofCase.SetMachineLimits => CloudCommands.SetLimits(fleet, command.SetMachineLimits.Limits),
            Command.KindOneofCase.OrderMachine => MachineCommands.Order(fleet, command.OrderMachine, origin),
            Command.KindOneofCase.StepMachine => MachineCommands.Step(fleet, command.StepMachine, origin),
            Command.KindOneofCase.CloseCloud => CloudCommands.Close(fleet, command.CloseCloud, origin),
            Command.KindOneofCase.ResumeOrders => CloudCommands.Resume(fleet, origin),
            Command.KindOneofCase.ReportOrphans => CloudCommands.ReportOrphans(fleet, command.ReportOrphans, origin),
            Command.KindOneofCase.TakeAddress => MachineCommands.TakeAddress(fleet, command.TakeAddress.Address, origin),
            Command.KindOneofCase.ReportLoad => CloudCommands.ReportLoad(fleet, command.ReportLoad, origin),
            Command.KindOneofCase.OrderSuccessor => MachineCommands.OrderSuccessor(fleet, command.OrderSuccessor, origin),
            Command.KindOneofCase.LocateMachine => MachineCommands.Locate(fleet, command.LocateMachine),
            Command.KindOneofCase.SetDeletionLimit => DeletionCommands.SetLimit(fleet, command.SetDeletionLimit),
            Command.KindOneofCase.RetireMember => DeletionCommands.Retire(fleet, command.RetireMember, origin),
            Command.KindOneofCase.ForgetMember => DeletionCommands.Forget(fleet, command.ForgetMember, origin),
            Command.KindOneofCase.ReportUnknownServers => DeletionCommands.Report(fleet, command.ReportUnknownServers, origin),
            Command.KindOneofCase.SweepServer => DeletionCommands.Sweep(fleet, command.SweepServer, origin),
            Command.KindOneofCase.DecideServer => DeletionCommands.Decide(fleet, command.DecideServer, origin),
            Command.KindOneofCase.AllowDeletions => DeletionCommands.Allow(fleet, origin),
            Command.KindOneofCase.ScaleDown => DeletionCommands.ScaleDown(fleet, command.ScaleDown, origin),
            Command.KindOneofCase.SaveUsers => UserCommands.Save(fleet, command.SaveUsers, origin),
            Command.KindOneofCase.PatchUser => UserCommands.Patch(fleet, command.PatchUser, origin),
            Command.KindOneofCase.RemoveUsers => UserCommands.Remove(fleet, command.RemoveUsers),
            Command.KindOneofCase.ReportDevices => DeviceCommands.Report(fleet, command.ReportDevices, origin),
            Command.KindOneofCase.OfferEngine => EngineCommands.Offer(fleet, command.OfferEngine, origin),
            Command.KindOneofCase.PinEngine => EngineCommands.Pin(fleet, command.PinEngine, origin),
            Command.KindOneofCase.ReportTraffic => TrafficCommands.Report(fleet, command.ReportTraffic, origin),
            Command.KindOneofCase.SaveToken => AccessCommands.Save(fleet, command.SaveToken, origin),
            Command.KindOneofCase.RemoveToken => AccessCommands.Remove(fleet, command.RemoveToken),
            Command.KindOneofCase.ReportVitals => VitalsCommands.Report(fleet, command.ReportVitals, origin),
            Command.KindOneofCase.NoteAlerts => AlertCommands.Note(fleet, command.NoteAlerts),
            Command.KindOneofCase.MuteAlerts => AlertCommands.Mute(fleet, command.MuteAlerts, origin),
            Command.KindOneofCase.NoteChat => AlertCommands.Note(fleet, command.NoteChat),
            Command.KindOneofCase.ConfirmNodes => MembershipCommands.Confirm(fleet, command.ConfirmNodes),
            Command.KindOneofCase.SavePool => PoolCommands.Save(fleet, command.SavePool),
            Command.KindOneofCase.PatchPool => PoolCommands.Save(fleet, Patches.Expand(fleet, command.PatchPool)),
            Command.KindOneofCase.RemovePool => PoolCommands.Remove(fleet, command.RemovePool),
            Command.KindOneofCase.AssignServer => PoolCommands.Assign(fleet, command.AssignServer, origin),
            Command.KindOneofCase.Announce => AnnouncementCommands.Announce(fleet, command.Announce, command.Author, origin),
            Command.KindOneofCase.NoteAnnounced => AnnouncementCommands.Note(fleet, command.NoteAnnounced),
            Command.KindOneofCase.SteerService => ServiceCommands.Steer(fleet, command.SteerService),
            Command.KindOneofCase.NoteSpeed => VitalsCommands.Note(fleet, command.NoteSpeed, origin),
            Command.KindOneofCase.ProxyName => NameCommands.Proxy(fleet, command.ProxyName),
            Command.KindOneofCase.OfferRelaying => RelayCommands.Offer(fleet, command.OfferRelaying),
            Command.KindOneofCase.SeekRelays => RelayCommands.Seek(fleet, command.SeekRelays, origin),
            Command.KindOneofCase.OpenRelay => RelayCommands.Open(fleet, command.OpenRelay, origin),
            Command.KindOneofCase.ReportRelay => RelayCommands.Report(fleet, command.ReportRelay, origin),
            Command.KindOneofCase.CloseRelay => RelayCommands.Close(fleet, command.CloseRelay),
            Command.KindOneofCase.ReachDirectly => RelayCommands.Reveal(fleet, command.ReachDirectly, origin),
            Command.KindOneofCase.SetMesh => MeshCommands.Set(fleet, command.SetMesh),
            Command.KindOneofCase.ChangeMesh => MeshCommands.Change(fleet, command.ChangeMesh),
            Command.KindOneofCase.ReportMesh => MeshCommands.Report(fleet, command.ReportMesh, origin),
            Command.KindOneofCase.AnnounceLocalAddress => MeshCommands.AnnounceLocalAddress(fleet, command.AnnounceLocalAddress.Address, origin),
            Command.KindOneofCase.SetWays => MeshCommands.SetWays(fleet, command.SetWays),
            Command.KindOneofCase.SetMeshCost => MeshCommands.SetCost(fleet, command.SetMeshCost),
            Command.KindOneofCase.SetMeshLatency => MeshCommands.SetLatency(fleet, command.SetMeshLatency),
            Command.KindOneofCase.AddGuest => GuestCommands.Add(fleet, command.AddGuest, origin),
            Command.KindOneofCase.RemoveGuest => GuestCommands.Remove(fleet, command.RemoveGuest),
            Command.KindOneofCase.MoveGuest => GuestCommands.Move(fleet, command.MoveGuest),
            Command.KindOneofCase.SetNextHops => StaticWays.Set(fleet, command.SetNextHops),
            _ => Transition.Refused(fleet, "This version does not know the kind of command."),
        };
    }

    private static Transition AfterVpnChange(FleetData before, Transition transition) =>
        transition.Fleet.Vpn == before.Vpn ? transition : transition with { Fleet = ServiceCommands.ForgetAnswers(transition.Fleet) };

    // Reports and registrations come from any node, on the way to the leader; everything else only a leader may say, and only in its own term: what
    // it decided as the leader of an earlier term may be wrong by now.
    private static bool IsLeaderOnly(Command.KindOneofCase kind) => kind is Command.KindOneofCase.JudgeNode
        or Command.KindOneofCase.BeginOperation or Command.KindOneofCase.CompleteOperation or Command.KindOneofCase.ReportDomain
        or Command.KindOneofCase.AgreeOnKinds or Command.KindOneofCase.JudgeService or Command.KindOneofCase.ReportRecords
        or Command.KindOneofCase.ForgetNode or Command.KindOneofCase.SetVoters or Command.KindOneofCase.SummonNode or Command.KindOneofCase.ReplaceStateKey
        or Command.KindOneofCase.StepRollout or Command.KindOneofCase.JudgeBan or Command.KindOneofCase.OpenPage
        or Command.KindOneofCase.NameObservers or Command.KindOneofCase.SetMachineLimits or Command.KindOneofCase.StepMachine
        or Command.KindOneofCase.CloseCloud or Command.KindOneofCase.ReportOrphans or Command.KindOneofCase.NoteAlerts or Command.KindOneofCase.NoteChat
        or Command.KindOneofCase.NoteAnnounced or Command.KindOneofCase.OpenRelay or Command.KindOneofCase.CloseRelay
        or Command.KindOneofCase.LocateMachine or Command.KindOneofCase.SetDeletionLimit or Command.KindOneofCase.RetireMember
        or Command.KindOneofCase.ForgetMember or Command.KindOneofCase.ReportUnknownServers or Command.KindOneofCase.SweepServer
        or Command.KindOneofCase.SetWays;
}
