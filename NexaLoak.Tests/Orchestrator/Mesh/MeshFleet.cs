using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;

namespace NexaLoak.Tests.Orchestrator.Mesh;

/// <summary>Short ways to bring a fleet's mesh into a state, by commands as nodes make them. Latencies are milliseconds.</summary>
internal static class MeshFleet
{
    /// <summary>Servers n1 to <paramref name="count"/> with a mesh, of which nobody has told anything yet.</summary>
    public static FakeLog Of(int count)
    {
        var log = new FakeLog();
        log.AddHealthyNodes(count);
        log.Send(FleetBuilder.Agree());
        log.Switch(isOn: true);
        return log;
    }

    public static CommandReply Switch(this FakeLog log, bool isOn, byte secret = 1) =>
        log.Send(new Command { SetMesh = new SetMesh { IsOn = isOn, Settings = log.State.View.Fleet.Mesh.Settings.ToRecord(), Secret = Key(secret) } });

    /// <summary>A server tells whom it reaches.</summary>
    public static CommandReply Tell(this FakeLog log, int server, params (int To, double Ms)[] links) => log.Send(Report(server, links), (ulong)server);

    /// <summary>A server tells which address it has behind its router.</summary>
    public static CommandReply TellLocalAddress(this FakeLog log, int server, string address) =>
        log.Send(new Command { AnnounceLocalAddress = new AnnounceLocalAddress { Address = address } }, (ulong)server);

    /// <summary>All servers tell of the links between them, which are alike in both directions.</summary>
    public static void Connect(this FakeLog log, params (int One, int Other, double Ms)[] links)
    {
        foreach (int server in Enumerable.Range(1, log.State.View.Fleet.Nodes.Count))
        {
            log.Tell(server, [.. links.Where(link => link.One == server || link.Other == server).Select(link => (link.One == server ? link.Other : link.One, link.Ms)).Order()]);
        }
    }

    public static Command Report(int server, params (int To, double Ms)[] links) => new()
    {
        ReportMesh = new ReportMesh { Key = Key((byte)server), Links = { links.Select(link => new MeshLinkRecord { To = (ulong)link.To, LatencyUs = (uint)(link.Ms * 1_000) }) } },
    };

    /// <summary>The detours that the fleet would go by, as "1 3 by 2".</summary>
    public static string[] Detours(this FakeLog log)
    {
        FleetData fleet = log.State.View.Fleet;
        return [.. LinkTable.Of(fleet).FindDetours(fleet.Mesh.Ways).Select(detour => $"{detour.From} {detour.To} by {detour.Via}")];
    }

    public static MeshSite Site(bool hasIpv6) => new("", [], [], hasIpv6, new OwnMeshSettings());

    public static ByteString Key(byte number) => ByteString.CopyFrom(Enumerable.Repeat(number, 32).ToArray());
}
