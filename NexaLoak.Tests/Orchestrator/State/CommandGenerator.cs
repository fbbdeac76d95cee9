using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>Commands over a small world, so that they meet each other: sensible ones, nonsensical ones, and plain bytes.</summary>
internal static class CommandGenerator
{
    private static readonly Gen<string> Name = Gen.Elements("n1", "n2", "n3", "n4", "", "N 5", "a:b");
    private static readonly Gen<string> Address = Gen.Elements("10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4", "0.0.0.0", "10.0.0.01", "x");
    private static readonly Gen<string> RecordId = Gen.Elements("r1", "r2", "r3", "");
    private static readonly Gen<string> Text = Gen.Elements("", "some text", "two\nlines", new string('x', 600));
    private static readonly Gen<long> Time = Gen.Elements(1_900_000_000_000L, 0L, 5L, -1L, long.MaxValue);
    private static readonly Gen<ulong> Small = Gen.Choose(0, 4).Select(value => (ulong)value);

    /// <summary>Lets the fleet use all kinds of commands, in term 1.</summary>
    public static byte[] Agreement { get; } =
        new Command { Term = 1, TimeUnixMs = 1_900_000_000_000L, AgreeOnKinds = new AgreeOnKinds { Kinds = { CommandKinds.Known } } }.ToByteArray();

    /// <summary>A term and an entry's payload.</summary>
    public static Gen<(ulong Term, byte[] Payload)> Entry { get; } =
        from term in Gen.Choose(1, 3)
        from payload in Gen.Frequency((8, Command().Select(command => command.ToByteArray())), (1, Bytes()), (1, Damaged()))
        select ((ulong)term, payload);

    /// <summary>Sequences of entries.</summary>
    public static Arbitrary<(ulong Term, byte[] Payload)[]> Entries { get; } = Entry.ListOf().Select(list => list.ToArray()).ToArbitrary();

    private static Gen<byte[]> Bytes() => Gen.Choose(0, 255).Select(value => (byte)value).ArrayOf();

    private static Gen<byte[]> Damaged() =>
        from command in Command()
        from place in Gen.Choose(0, 1_000)
        from bit in Gen.Choose(0, 7)
        select Flip(command.ToByteArray(), place, bit);

    private static byte[] Flip(byte[] bytes, int place, int bit)
    {
        if (bytes.Length > 0)
        {
            bytes[place % bytes.Length] ^= (byte)(1 << bit);
        }

        return bytes;
    }

    private static Gen<Command> Command() =>
        from proposer in Small
        from term in Gen.Choose(1, 3)
        from time in Gen.Frequency((9, Gen.Constant(1_900_000_000_000L)), (1, Time))
        from kind in Gen.OneOf(
            // What takes several steps in the right order comes up more often.
            Begin(), Begin(), Begin(), Complete(), Complete(), Complete(), MembershipCommandGenerator.Leave(), MembershipCommandGenerator.Leave(),
            GuestCommandGenerator.Guests(), Register(), Report(), Judge(), Domain(), Names(), Names(), Vpn(), VpnRolloutCommandGenerator.Rollouts(), Gen.Constant(new Command()), Agree(), ReportServices(), JudgeService(),
            CheckCommandGenerator.Checks(), QualityCommandGenerator.Quality(), DomainHealth(), Renewals(),
            WebhookCommandGenerator.Webhooks(), ContainmentCommandGenerator.Containment(),
            MembershipCommandGenerator.Join(), MembershipCommandGenerator.Leave(), MembershipCommandGenerator.Vote(), MembershipCommandGenerator.Secrets(),
            MembershipCommandGenerator.Upgrade(), Bans(), Bans(), MachineCommandGenerator.Rent(), MachineCommandGenerator.Rent(),
            MachineCommandGenerator.Delete(), MachineCommandGenerator.Refuse(), ExitReportGenerator.Reports(),
            MachineCommandGenerator.Bill(), Addresses(),
            UserCommandGenerator.Users(), AccessCommandGenerator.Access(), PoolCommandGenerator.Pools(), RelayCommandGenerator.Relays(), MeshCommandGenerator.Mesh())
        select Envelope(kind.Clone(), proposer, (ulong)term, time);

    private static Command Envelope(Command command, ulong proposer, ulong term, long time)
    {
        command.Proposer = proposer;
        command.Term = term;
        command.TimeUnixMs = time;
        return command;
    }

    private static Gen<Command> Addresses() =>
        from kind in Gen.Choose(0, 4)
        from name in Gen.Frequency((8, Gen.Elements("n1", "n2")), (1, Name))
        from address in Gen.Frequency((8, Gen.Constant("10.0.0.9")), (1, Gen.Constant("10.0.0.2")), (1, Text))
        let server = new ServerAddress { Name = name, Address = address }
        select kind switch
        {
            0 => new Command { ClaimAddress = new() { Address = address } },
            1 => new Command { RequestAddresses = new() { Servers = { server } } },
            2 => new Command { ReportStranger = new() { Name = name, Address = "10.0.0.1", IsPresent = address == "10.0.0.9" } },
            3 => new Command { ReportClosedPorts = new() { Server = name, Ports = { address } } },
            _ => new Command { MoveServers = new() { Servers = { server } } },
        };

    private static Gen<Command> Register() =>
        from number in Gen.Choose(1, 3)
        from name in Gen.Frequency((8, Gen.Constant($"n{number}")), (1, Name))
        from address in Gen.Frequency((8, Gen.Constant($"10.0.0.{number}")), (1, Address))
        from port in Gen.Frequency((8, Gen.Constant(443u)), (1, Gen.Elements(8443u, 0u, 70_000u)))
        from api in Gen.Frequency((8, Gen.Constant("api:1")), (1, Text))
        select new Command { RegisterNode = new RegisterNode { Name = name, Address = address, ServicePort = port, ApiAddress = api } };

    private static Gen<Command> Report() =>
        from sightings in Sighting().ListOf(3)
        select new Command { ReportHealth = new ReportHealth { Sightings = { sightings.Select(sighting => sighting.Clone()) } } };

    private static Gen<ServiceSighting> Sighting() =>
        from target in Gen.Elements("n1", "n2", "n3", "n1", "n2", "n3", "zz")
        from state in Gen.Elements(0, 1, 2, 1, 2, 1, 2, 9)
        from since in Gen.Frequency((9, Gen.Constant(7L)), (1, Time))
        select new ServiceSighting { Target = target, State = (ServiceState)state, SinceUnixMs = since };

    private static Gen<Command> Judge() =>
        from name in Gen.Frequency((8, Gen.Elements("n1", "n2", "n3")), (1, Name))
        from health in Gen.Frequency((8, Gen.Choose(1, 2)), (1, Gen.Choose(0, 3)))
        from control in Gen.Frequency((8, Gen.Choose(1, 2)), (1, Gen.Choose(0, 3)))
        select new Command { JudgeNode = new JudgeNode { Name = name, Health = (NodeHealth)health, Control = (ControlState)control } };

    private static Gen<Command> Agree() =>
        from kinds in Gen.Elements<uint[]>([18, 19], [18], [19, 20, 21, 22, 23, 24, 25], [], [3])
        select new Command { AgreeOnKinds = new AgreeOnKinds { Kinds = { kinds } } };

    private static Gen<Command> ReportServices() =>
        from observations in Observation().ListOf(3)
        select new Command { ReportServices = new ReportServices { Observations = { observations.Select(observation => observation.Clone()) } } };

    private static Gen<ServiceObservation> Observation() =>
        from target in Gen.Elements("n1", "n2", "n3", "n1", "n2", "n3", "zz")
        from isUp in Gen.Elements(true, false)
        from answers in Gen.Elements(true, false)
        from since in Gen.Frequency((9, Gen.Constant(7L)), (1, Time))
        select new ServiceObservation { Target = target, IsUp = isUp, Answers = answers, SinceUnixMs = since };

    private static Gen<Command> JudgeService() =>
        from name in Gen.Frequency((8, Gen.Elements("n1", "n2", "n3")), (1, Name))
        from isDown in Gen.Elements(true, false)
        select new Command { JudgeService = new JudgeService { Name = name, IsDown = isDown } };

    private static Gen<Command> Begin() =>
        from number in Gen.Choose(1, 3)
        from node in Gen.Frequency((6, Gen.Constant($"n{number}")), (1, Name))
        from address in Gen.Frequency((6, Gen.Constant($"10.0.0.{number}")), (1, Address))
        from record in Gen.Frequency((6, Gen.Constant("r1")), (1, RecordId))
        from reason in Gen.Frequency((6, Gen.Choose(1, 3)), (1, Gen.Choose(0, 4)))
        from kind in Gen.Choose(0, 8)
        select new Command
        {
            BeginOperation = kind switch
            {
                0 => new BeginOperation(),
                >= 6 => new BeginOperation { AdoptIp = new AmendIp { Node = node, Address = address, RecordId = record } },
                5 => new BeginOperation { RestoreIp = new AmendIp { Node = node, Address = address, RecordId = record } },
                1 or 2 => new BeginOperation { AssignIp = new AssignIp { Node = node, Address = address } },
                _ => new BeginOperation
                {
                    UnassignIp = new UnassignIp { Node = node, Address = address, RecordId = record, Reason = (UnassignReason)reason },
                },
            },
        };

    // Ids are hashes of what is begun: those of the first few operations that can come up are worth guessing.
    private static Gen<Command> Complete() =>
        from id in Gen.Frequency((9, Gen.Elements(PlausibleIds())), (1, Text))
        from outcome in Gen.Choose(0, 5)
        from text in Text
        from time in Time
        select new Command { CompleteOperation = Outcome(new CompleteOperation { OperationId = id }, outcome, text, time) };

    private static CompleteOperation Outcome(CompleteOperation complete, int outcome, string text, long time)
    {
        switch (outcome)
        {
            case 0:
                break;
            case 1:
                complete.Abandoned = new CompleteOperation.Types.Abandoned { Reason = text };
                break;
            case 2:
                complete.Failed = new CompleteOperation.Types.Failed { Error = text, RetryUnixMs = time };
                break;
            default:
                complete.Done = new CompleteOperation.Types.Done();
                break;
        }

        return complete;
    }

    private static string[] PlausibleIds() =>
    [
        .. from generation in Enumerable.Range(1, 4)
           from node in Enumerable.Range(1, 3)
           from kind in (OperationKind[])[OperationKind.AssignIp, OperationKind.UnassignIp, OperationKind.AdoptIp]
           let record = kind == OperationKind.AssignIp ? "" : "r1"
           select new NexaLoak.Orchestrator.Fleet.Dns.Operations.OperationSubject(kind, $"n{node}", $"10.0.0.{node}", record).OperationId((ulong)generation),
    ];

    private static Gen<Command> Names() =>
        from kind in Gen.Choose(0, 7)
        from name in Gen.Elements("a.example", "b.example", "c.example", "a.example", "b.example", "", "A.example", "one")
        from ids in RecordId.ListOf(2)
        from addresses in Address.ListOf(2)
        from text in Text
        select kind switch
        {
            0 => new Command { AgreeOnKinds = new AgreeOnKinds { Kinds = { CommandKinds.Known } } },
            1 or 2 => new Command { ServeName = new ServeName { Name = name } },
            3 => new Command { RetireName = new RetireName { Name = name, LeaveRecords = text.Length == 0 } },
            5 => new Command { SetName = new SetName { Name = name, IsPrimary = text.Length == 0 } },
            6 => new Command { UseNames = new UseNames { Names = { name } } },
            4 => new Command { AdoptRecords = new AdoptRecords { RecordIds = { ids } } },
            _ => new Command
            {
                ReportRecords = new ReportRecords
                {
                    Found = { ids.Zip(addresses, (id, address) => new FoundRecordRecord { Name = name, Address = address, RecordId = id, Comment = text }) },
                    Notes = { addresses.Select(address => new AddressNote { Address = address, Text = text }) },
                    Emptied = { text.Length == 0 ? [name] : [] },
                    Failing = ids.Count > 0,
                    NeedsOperator = addresses.Count > 0,
                },
            },
        };

    private static Gen<Command> Vpn() =>
        from kind in Gen.Choose(0, 8)
        from version in Small
        from text in Text
        from server in Name
        select kind switch
        {
            0 => new Command { ReportDocument = new ReportDocument { Version = version, Refusal = text } },
            1 => new Command { SetVpnConfiguration = new SetVpnConfiguration { Document = text, Replaces = version } },
            2 => new Command { OfferEngine = new OfferEngine { Name = $"V{version}", Failure = text } },
            3 => new Command { RequestEngine = new RequestEngine { Name = $"V{version}" } },
            4 => new Command
            {
                RequestEngine = new RequestEngine
                {
                    Name = $"Xray 26.7.{version % 2}",
                    Builds = { new EngineBuildRecord { Architecture = server, Hash = new string((char)('0' + version), 64), Size = 1 } },
                },
            },
            5 => new Command { ReportEngines = new ReportEngines { Names = { $"V{version}" }, Failed = server, Error = text } },
            6 => new Command { ForceVpnConfiguration = new SetVpnConfiguration { Document = text, Replaces = version } },
            7 => new Command
            {
                SetVpnRevision = new SetVpnRevision
                {
                    Config = new SetVpnConfiguration { Document = text, Replaces = version, KeepsLinks = version % 2 == 1 },
                    Inputs = new ConfigInputs { Values = $"{SecretNames.VpnValuesPrefix}{version}", Users = { server } },
                    Sealed = ByteString.CopyFromUtf8(text),
                },
            },
            _ => new Command { PinEngine = new PinEngine { Name = $"V{version}", Tried = server.Length > 0 ? "V5" : "", Server = server } },
        };

    private static Gen<Command> Bans() =>
        from kind in Gen.Choose(0, 9)
        from name in Gen.Frequency((8, Gen.Elements("n1", "n2", "n3")), (1, Name))
        from number in Gen.Choose(1, 3)
        from reach in Gen.Choose(0, 7)
        from round in Small
        from text in Text
        select kind switch
        {
            0 => new Command { SettleBan = new SettleBan { Name = name, IsBanned = reach > 3 } },
            8 => new Command { SetSpareAddress = new() { Server = name, Address = reach == 0 ? text : "10.0.0.4", Remove = reach == 1 } },
            9 => new Command { ReportSpareAddress = new() { Server = name, Address = "10.0.0.4", Answers = reach > 3 } },
            5 => new Command { ReportConnections = new ReportConnections { Networks = { new NetworkUse { Network = text, Country = "XX", Clients = (uint)number, Good = (uint)reach } } } },
            4 => new Command
            {
                ReportSourceStatus = new() { Source = name, Error = reach > 2 ? text : "", Warning = reach % 2 == 0 ? text : "" },
            },
            6 when reach < 2 => new Command { NameObservers = new NameObservers { Names = { "o1" } } },
            6 when reach < 5 => new Command { OpenPage = new OpenPage { Path = text.Length == 0 ? "page" : text } },
            7 when reach > 5 => new Command
            {
                ReportIpv6 = new()
                {
                    Observations = { new Ipv6Observation { Address = $"2001:db8::{number}", IsUp = reach == 7, ProvenBy = name } },
                },
            },
            7 => new Command { AnnounceIpv6 = new AnnounceIpv6 { Address = reach < 2 ? text : $"2001:db8::{number}" } },
            6 => new Command { AdmitProbe = new AdmitProbe { Name = name, Key = ByteString.CopyFromUtf8(text), Network = "AS1", IsOver = reach == 7 } },
            1 when number == 1 => new Command
            {
                DiagnoseBan = new() { Name = name, State = (BanState)(reach % 3), Reach = ReachClass.Dark, Cause = (BlockCause)(2 * reach) },
            },
            1 => new Command { JudgeBan = new JudgeBan { Name = name, State = (BanState)(reach % 4), Reach = (ReachClass)reach, Networks = { "AS1" }, Evidence = text } },
            _ => new Command
            {
                ReportReach = new ReportReach
                {
                    Observer = $"o{number}",
                    Network = "AS1",
                    Source = text,
                    Round = round,
                    ReachesSome = reach != 1,
                    Control = (ReachClass)(number - 1),
                    EverySeconds = (uint)reach,
                    Sights = { new ReachSight { Node = name, Address = $"10.0.0.{number}", Reach = (ReachClass)reach, Evidence = text } },
                },
            },
        };

    private static Gen<Command> DomainHealth() =>
        from parts in Gen.Choose(0, 3)
        from text in Text
        from time in Gen.Elements(-1L, 0L, FleetBuilder.Time)
        select new Command
        {
            ReportDomainHealth = new ReportDomainHealth
            {
                Renewal = parts % 2 == 0 ? null : new() { Error = text, Failures = (uint)parts, FailedUnixMs = time, RetryUnixMs = time },
                InactiveZone = parts < 2 ? null : new() { Name = time == 0 ? "" : "example.com", Status = "pending", Remedy = text },
            },
        };

    private static Gen<Command> Renewals() =>
        from count in Gen.Choose(0, 2)
        from names in Gen.Elements("vpn.example.com", "go.example.org", "").ListOf(count)
        from text in Text
        from time in Gen.Elements(-1L, 0L, FleetBuilder.Time)
        let renewal = text.Length == 0 ? null : new CertificateRenewalRecord { Error = text, Failures = 1, RetryUnixMs = time }
        select new Command
        {
            ReportRenewals = new() { Renewals = { names.Select(name => new NamedRenewalRecord { Name = name, Renewal = renewal }) } },
        };

    private static Gen<Command> Domain() =>
        from listed in Gen.Choose(0, 2)
        from addresses in Address.ListOf(2)
        from node in Name
        from frozen in Text
        from error in Text
        select new Command
        {
            ReportDomain = new ReportDomain
            {
                Frozen = frozen,
                Error = error,
                Listing = listed == 0
                    ? null
                    : new DomainListing { Published = { addresses.Select(address => new PublishedRecord { Address = address, Node = node, Term = 1 }) } },
            },
        };
}
