using System.Security.Cryptography;
using System.Text.Json;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Fuzzing;

/// <summary>The state that accepted inputs are applied to: voters n1 to n3, exit nodes n4 and n5, users, a relay and a probe.</summary>
internal sealed class FuzzFleet : IDisposable
{
    public const string Token = "7d1f2c9a-52b0-4c11-8a3e-6f9b0c2d4e51";
    public const string PackageHash = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    private readonly FakeLog _log = new();
    private readonly StatusReader _status;
    private readonly FleetData _initial;

    public FuzzFleet()
    {
        Time.Advance(DateTimeOffset.FromUnixTimeMilliseconds(FleetBuilder.Time) - Time.GetUtcNow());
        _log.AddHealthyNodes(5);
        _log.AgreeAndServe(Self.Domain, 3);
        foreach (Command command in SetUp())
        {
            Assert.That(_log.Send(command).Reason, Is.Empty, command.KindCase.ToString());
        }

        Raft = new FakeRaft(_log);
        Raft.Lead(1);
        _status = new StatusReader(
            Self,
            Raft,
            State,
            new OwnSightings(),
            new VpnReporter(new VpnSettings(443)),
            new DataDisk("/", () => long.MaxValue),
            new DnsAccessReport(),
            new ControllerRegistry(),
            new AuxiliaryFiles(NullLogger<AuxiliaryFiles>.Instance),
            FeatureModules.All,
            Time
        );
        _initial = Fleet;
    }

    public static NodeDescription Self { get; } =
        new("c1", "n1", "vpn.example.com", "example.com", "", "", new Dictionary<NodeId, string> { [new NodeId(1)] = "n1" });

    public ManualTimeProvider Time { get; } = new();

    public ECDsa ProbeKey { get; } = Corpus.Key();

    public FakeRaft Raft { get; }

    public FleetState State => _log.State;

    public FleetData Fleet => State.View.Fleet;

    /// <summary>Restores the initial state, so that a seed does not depend on the seeds before it.</summary>
    public void Reset(Func<FleetData, FleetData>? change = null)
    {
        FleetData fleet = change?.Invoke(_initial) ?? _initial;
        State.Show(FleetSnapshotCodec.Encode(new FleetView(_log.LastIndex, fleet)), fleet.Users);
    }

    /// <summary>Runs the code that reads the state: snapshots, status, alerts, planners and the extracts for exit nodes.</summary>
    public void ReadAll()
    {
        const long Now = FleetBuilder.Time;
        FleetData fleet = Fleet;
        FleetSnapshot snapshot = FleetSnapshotCodec.Encode(State.View);
        Fuzzer.Require(FleetSnapshotCodec.Encode(FleetSnapshotCodec.Decode(snapshot)).Equals(snapshot), "a snapshot restores the state");
        _ = JsonSerializer.Serialize(_status.Read(), ApiJson.Default.NodeStatus);
        _ = new LiveReader(Self, _status, Raft, State).Read();
        _ = Alarms.Of(fleet, _status.Look(Raft.Status));
        _ = (MeshTable.Of(fleet), MeshMapping.ToResponse(fleet), TrafficText.Describe(fleet, Now), TrafficText.ToJson(fleet, Now).ToList());
        _ = (BanJudge.Judge(fleet, new BanRules(), Now), RelayPlanner.Plan(fleet, Now));
        _ = VpnRolloutPlanner.Next(fleet, _ => TimeSpan.Zero, nowUnixMs: 0);
        _ = fleet.Users.Users.Values.Select(user => UserMapping.ToResponse(user, fleet, Now)).ToList();
        _ = fleet.Nodes.Values.Select(node => BanMapping.ToResponse(node, fleet.Bans)).ToList();
        _ = FleetSnapshotCodec.Encode(new FleetView(1, Extract.For(fleet, "n5")));
    }

    public void Dispose() => ProbeKey.Dispose();

    private Command[] SetUp() =>
        [
            new() { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } },
            new() { SetVpnConfiguration = new SetVpnConfiguration { Document = Corpus.Read("Subscriptions/Matrix/v2ray.json") } },
            new()
            {
                SaveUsers = new SaveUsers { Users = { User("anna", 1, Token, ""), User("bob", 2, "", "*0"), User("carl", 3, "", "s3") } },
            },
            new() { OpenPage = new OpenPage { Path = "page" } },
            new()
            {
                AdmitProbe = new AdmitProbe
                {
                    Name = "home",
                    Network = "AS64501",
                    Country = "ir",
                    Key = PublicKey(),
                },
            },
            new()
            {
                OpenRelay = new OpenRelay
                {
                    Entry = "n4",
                    Exit = "n5",
                    Secret = ByteString.CopyFrom(new byte[32]),
                },
            },
        ];

    private ByteString PublicKey() => ByteString.CopyFrom(ProbeKey.ExportSubjectPublicKeyInfo());

    private static UserRecord User(string name, int number, string token, string panelToken) =>
        new()
        {
            Name = name,
            Id = $"3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f1{number}",
            Token = token,
            PanelToken = panelToken,
            QuotaBytes = 1_000,
            Devices = 1,
        };
}
