using Google.Protobuf;
using Google.Protobuf.Reflection;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>The command table against every kind of command and every forwarded report that the .proto files declare.</summary>
public sealed class CommandTableTests
{
    // Who may send the kinds up to this one is pinned below, because stored logs must replay unchanged.
    private const Kind LastPinned = Kind.ScaleDown;

    private static readonly Kind[] LeaderKinds =
    [
        Kind.JudgeNode,
        Kind.BeginOperation,
        Kind.CompleteOperation,
        Kind.ReportDomain,
        Kind.AgreeOnKinds,
        Kind.JudgeService,
        Kind.ReportRecords,
        Kind.ForgetNode,
        Kind.SetVoters,
        Kind.SummonNode,
        Kind.ReplaceStateKey,
        Kind.StepRollout,
        Kind.JudgeBan,
        Kind.OpenPage,
        Kind.NameObservers,
        Kind.SetMachineLimits,
        Kind.StepMachine,
        Kind.CloseCloud,
        Kind.ReportOrphans,
        Kind.NoteAlerts,
        Kind.NoteChat,
        Kind.NoteAnnounced,
        Kind.OpenRelay,
        Kind.CloseRelay,
        Kind.LocateMachine,
        Kind.SetDeletionLimit,
        Kind.RetireMember,
        Kind.ForgetMember,
        Kind.ReportUnknownServers,
        Kind.SweepServer,
        Kind.SetWays,
    ];

    private static readonly Dictionary<Kind, int> ExitKindFields = new()
    {
        [Kind.ReportServices] = 2,
        [Kind.ReportDocument] = 3,
        [Kind.DescribeNode] = 4,
        [Kind.ReportInstall] = 5,
        [Kind.ReportConnections] = 6,
        [Kind.ReportProbe] = 7,
        [Kind.AnnounceIpv6] = 8,
        [Kind.TakeAddress] = 9,
        [Kind.ReportLoad] = 10,
        [Kind.ReportDevices] = 11,
        [Kind.OfferEngine] = 12,
        [Kind.ReportTraffic] = 13,
        [Kind.ReportVitals] = 14,
        [Kind.SeekRelays] = 15,
        [Kind.ReportRelay] = 16,
        [Kind.ReportMesh] = 18,
        [Kind.AnnounceLocalAddress] = 19,
    };

    private static readonly Kind[] AsOldAsTheEnvelope = [Kind.ReportServices, Kind.ReportDocument, Kind.DescribeNode, Kind.ReportInstall];

    private static IEnumerable<Kind> Kinds => Command.Descriptor.Oneofs.Single().Fields.Select(one => (Kind)one.FieldNumber);

    private static IEnumerable<Kind> ExitKinds => Kinds.Where(kind => CommandTable.Find(kind)?.Sender is CommandSender.AnyServer);

    [Test]
    public void Every_kind_has_a_row() => Assert.That(Kinds.Where(kind => CommandTable.Find(kind) is null), Is.Empty);

    [Test]
    public void Every_forwarded_report_has_a_row() =>
        Assert.That(
            ExitKinds.Select(kind => (int)CommandTable.Find(kind)!.Report!.Field),
            Is.EquivalentTo(RelayReport.Descriptor.Oneofs.Single().Fields.Select(one => one.FieldNumber))
        );

    [Test]
    public void Released_kinds_keep_their_senders_and_fields()
    {
        Assert.That(
            Kinds.Where(kind => kind <= LastPinned && CommandTable.Find(kind)!.Sender is CommandSender.Leader),
            Is.EquivalentTo(LeaderKinds)
        );
        Assert.That(
            ExitKinds.Where(kind => kind <= LastPinned).ToDictionary(kind => kind, kind => (int)CommandTable.Find(kind)!.Report!.Field),
            Is.EquivalentTo(ExitKindFields)
        );
    }

    [Test]
    public void Only_leader_commands_are_refused_for_their_term()
    {
        FleetData fleet = FleetWithExitNode();
        Assert.That(
            Kinds.Where(kind =>
                FleetCommands
                    .Apply(fleet, Sample(kind), committedTerm: 2)
                    .Reply.Reason.Contains("proposed in term", StringComparison.Ordinal)
            ),
            Is.EquivalentTo(Kinds.Where(kind => CommandTable.Find(kind)!.Sender is CommandSender.Leader))
        );
    }

    [Test]
    public void Every_handler_reads_its_own_kind()
    {
        FleetData fleet = FleetWithExitNode();
        foreach (Kind kind in Kinds)
        {
            Assert.That(() => FleetCommands.Apply(fleet, Sample(kind), committedTerm: 1), Throws.Nothing, kind.ToString());
        }
    }

    [Test]
    public void A_voter_forwards_only_allowed_reports_and_no_unsigned_probe()
    {
        FleetData fleet = FleetWithExitNode();
        Assert.That(
            Kinds.Where(kind => CommandTable.Forward(fleet, "n2", Sample(kind)) is not null),
            Is.EquivalentTo(ExitKinds.Except([Kind.ReportProbe]))
        );
        Assert.That(CommandTable.Forward(fleet, "n2", new Command()), Is.Null);
    }

    [Test]
    public void A_report_survives_forwarding()
    {
        foreach (Kind kind in ExitKinds)
        {
            ExitReport report = CommandTable.Find(kind)!.Report!;
            RelayReport envelope = report.Wrap(Sample(kind));
            Command unwrapped = report.Unwrap(RelayReport.Parser.ParseFrom(envelope.ToByteArray()));
            (unwrapped.Proposer, unwrapped.Term, unwrapped.TimeUnixMs) = (1, 1, FleetBuilder.Time);

            Assert.That((envelope.ReportCase, unwrapped), Is.EqualTo((report.Field, Sample(kind))));
        }
    }

    [Test]
    public void A_forwarded_report_is_attributed_to_the_exit_node_whatever_it_claims()
    {
        FleetData fleet = FleetWithExitNode();
        var claim = new Command
        {
            Proposer = 1,
            Author = "root",
            Action = "x",
            DescribeNode = new DescribeNode { Country = "nl" },
        };

        Command forwarded = CommandTable.Forward(fleet, "n2", claim)!;
        Assert.That(
            forwarded,
            Is.EqualTo(
                new Command
                {
                    RelayReport = new RelayReport { Node = "n2", Description = claim.DescribeNode },
                }
            )
        );

        FleetData after = FleetCommands.Apply(fleet, Stamp(forwarded), committedTerm: 1).Fleet;
        Assert.That((after.Nodes["n1"].Profile.Country, after.Nodes["n2"].Profile.Country), Is.EqualTo(("", "nl")));
    }

    [Test]
    public void A_forwarded_report_is_refused_until_its_kind_is_activated()
    {
        FleetData fleet = FleetWithExitNode() with { AgreedKinds = [(uint)Kind.RelayReport] };
        Assert.That(ExitKinds.Where(IsRefusedAsUnknown), Is.EquivalentTo(ExitKinds.Except(AsOldAsTheEnvelope)));

        bool IsRefusedAsUnknown(Kind kind)
        {
            RelayReport envelope = CommandTable.Find(kind)!.Report!.Wrap(Sample(kind));
            envelope.Node = "n2";
            CommandReply reply = FleetCommands.Apply(fleet, Stamp(new Command { RelayReport = envelope }), committedTerm: 1).Reply;
            return reply.Reason.Contains("does not support the report type", StringComparison.Ordinal);
        }
    }

    private static FleetData FleetWithExitNode()
    {
        var state = new FleetState();
        state.Send(FleetBuilder.Agree());
        state.Send(FleetBuilder.Register(1), proposer: 1);
        state.Send(FleetBuilder.Register(2), proposer: 2);
        state.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1 } } });
        Assert.That(state.View.Fleet.AgreedKinds, Is.EqualTo(CommandKinds.Known));
        return state.View.Fleet;
    }

    // Some reports are forwarded as their first text field alone, so that field gets a value.
    private static Command Sample(Kind kind)
    {
        FieldDescriptor field = Command.Descriptor.FindFieldByNumber((int)kind);
        IMessage content = field.MessageType.Parser.ParseFrom(ByteString.Empty);
        field
            .MessageType.Fields.InFieldNumberOrder()
            .FirstOrDefault(one => one is { FieldType: FieldType.String, IsRepeated: false })
            ?.Accessor.SetValue(content, "x");
        var command = new Command();
        field.Accessor.SetValue(command, content);
        return Stamp(command);
    }

    private static Command Stamp(Command command)
    {
        (command.Proposer, command.Term, command.TimeUnixMs) = (1, 1, FleetBuilder.Time);
        return command;
    }
}
