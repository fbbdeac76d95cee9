using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Compatibility.ExitController;
using NexaLoak.Orchestrator.Features.Monitoring.Metrics;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Monitoring;

/// <summary>The measurements that the status, which the API and the dashboard show, and the metrics have of the server n3.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ServerFiguresTests
{
    private static readonly string[] Gauges =
    [
        "nexaloak_server_processor_ratio",
        "nexaloak_server_memory_ratio",
        "nexaloak_server_response_seconds",
        "nexaloak_server_throughput_bytes_per_second",
        "nexaloak_server_users",
    ];

    private readonly ManualTimeProvider _time = new();
    private readonly FakeLog _log = new();
    private readonly FakeRaft _raft;
    private readonly StatusReader _reader;
    private ulong _reports;

    public ServerFiguresTests()
    {
        _log.AddHealthyNodes(3);
        _log.Send(FleetBuilder.Agree());
        _raft = new FakeRaft(_log);
        _raft.Lead(1);
        _raft.Alter(status => status with { IsReady = true, Leader = _raft.Id });
        _reader = new StatusReader(
            new NodeDescription("c1", "n1", "vpn.example.com", "example.com", Path.GetTempPath(), "", new Dictionary<NodeId, string>()),
            _raft,
            _log.State,
            new OwnSightings(),
            new VpnReporter(new VpnSettings(443)),
            new DataDisk("/", () => long.MaxValue),
            new DnsAccessReport(),
            new ControllerRegistry(),
            new AuxiliaryFiles(NullLogger<AuxiliaryFiles>.Instance),
            [],
            _time
        );
        Send(
            new Command
            {
                ReportVitals = new ReportVitals
                {
                    Responses =
                    {
                        new ResponseTime { Node = "n3", Milliseconds = 7 },
                    },
                },
            },
            2
        );
        Report();
    }

    private ServerStatus Server => _reader.Read().Servers!.Single(server => server.Id == "n3");

    private object?[] Figures => [Server.Processor, Server.Memory, Server.ResponseMs, Server.MegabitsPerSecond, Server.Users, Server.Term];

    [Test]
    public void A_crashed_or_silent_server_has_no_figures([Values(NodeHealth.Crashed, NodeHealth.Healthy)] NodeHealth health)
    {
        Assert.That(Figures, Has.None.Null);
        Assert.That(Server.EndToEnd, Is.EqualTo(EndToEndStatus.Passed));
        Assert.That(MeasuredGauges(), Is.EquivalentTo(Gauges));

        Send(FleetBuilder.Judge(3, health, ControlState.Unreachable), 1);
        Assert.That(Figures, Has.All.Null);
        Assert.That(Server.EndToEnd, Is.EqualTo(EndToEndStatus.Unchecked));
        Assert.That(MeasuredGauges(), Is.Empty);
        FleetData fleet = _log.State.View.Fleet;
        JsonNode metrics = ExitNode.Of(fleet, fleet.Nodes["n3"], _time.GetUtcNow().ToUnixTimeMilliseconds())["metrics"]!;
        Assert.That(metrics["cpu_percent"], Is.Null);
    }

    [Test]
    public void A_silent_server_that_reports_through_another_voter_has_figures()
    {
        Send(FleetBuilder.Judge(3, NodeHealth.Healthy, ControlState.Unreachable), 1);
        Report();
        Assert.That((Server.Processor, Server.MegabitsPerSecond), Is.EqualTo((0.99, 5.0)));
    }

    [Test]
    public void A_node_without_a_leader_has_no_figures()
    {
        _raft.Alter(status => status with { IsReady = false });
        Assert.That(Figures, Has.All.Null);
        Assert.That(MeasuredGauges(), Is.Empty);
    }

    private List<string> MeasuredGauges()
    {
        List<string> measured = [];
        int thread = Environment.CurrentManagedThreadId;
        bool isOwn = false;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            // Other tests have nodes with meters of the same name.
            if (isOwn && Environment.CurrentManagedThreadId == thread && Gauges.Contains(instrument.Name))
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>(
            (instrument, _, labels, _) => measured.AddRange(labels[0].Value is "n3" ? [instrument.Name] : [])
        );
        listener.Start();
        isOwn = true;
        using var metrics = new FleetMetrics(_reader, _log.State, _raft, null!, null!, null!, _time);
        listener.RecordObservableInstruments();
        return measured;
    }

    private void Report()
    {
        Send(
            new Command
            {
                ReportVitals = new ReportVitals
                {
                    Processor = 990,
                    Memory = 500,
                    Term = 1,
                },
            },
            3
        );
        Send(new Command { ReportLoad = new ReportLoad { KilobitsPerSecond = 5_000 } }, 3);
        Send(
            new Command
            {
                ReportTraffic = new ReportTraffic { Epoch = 1, Number = ++_reports },
            },
            3
        );
        Send(new Command { ReportChecks = new ReportChecks { Results = { new CheckResult("main", "http://a.test/").ToRecord() } } }, 3);
    }

    private void Send(Command command, ulong proposer)
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        (command.Proposer, command.Term, command.TimeUnixMs) = (proposer, 1, _time.GetUtcNow().ToUnixTimeMilliseconds());
        CommandReply reply = CommandReply.Parser.ParseFrom(_log.Append(1, command.ToByteArray()).Reply.Span);
        Assert.That(reply.Accepted, reply.Reason);
    }
}
