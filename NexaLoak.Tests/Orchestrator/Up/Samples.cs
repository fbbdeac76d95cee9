using System.Net;
using System.Text;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Up;
using NexaLoak.Orchestrator.Up.Preflight;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary>Servers and fleets as the checks of <c>nexaloak up</c> see them.</summary>
internal static class Samples
{
    public const string Cluster = "nl-1";

    public static KnownFleet NoFleet { get; } = new("/fleet", Identity: null, IsFounded: false, Status: null);

    /// <summary>A directory whose founder, 203.0.113.1, has not run yet.</summary>
    public static KnownFleet Unfounded { get; } =
        NoFleet with
        {
            Identity = new FleetIdentity(Cluster, "vpn.example.com", IPAddress.Parse("203.0.113.1")),
        };

    /// <summary>What an empty Debian server prints. The given lines come first, and so take precedence.</summary>
    public static string Output(int number, params string[] lines) =>
        $"{string.Join('\n', lines)}\nos debian\nos-version 12\nos-name Debian 12\nsystemd yes\niproute yes\narchitecture amd64\n"
        + $"free-mib 9000\nmachine m{number}\nlistener 22 sshd\nend yes\n";

    /// <summary>An empty server at 203.0.113.NUMBER.</summary>
    public static ServerFacts Empty(int number, params string[] lines) =>
        new($"h{number}", Output(number, [.. lines, $"address 203.0.113.{number}"]));

    /// <summary>A server with the node nNUMBER.</summary>
    public static ServerFacts Member(int number, bool isActive = true, string cluster = Cluster) =>
        isActive
            ? Empty(number, Configuration(number, number, cluster), "active yes", "listener 443 xray", "process xray")
            : Empty(number, Configuration(number, number, cluster));

    /// <summary>The line with the configuration of the node nNUMBER, which began at 203.0.113.NUMBER.</summary>
    public static string Configuration(int number, int raftId, string cluster = Cluster)
    {
        string json = $$"""
            { "cluster": "{{cluster}}", "node": "n{{number}}", "address": "203.0.113.{{number}}", "dns": { "domain": "vpn.example.com" },
              "members": [{ "name": "other", "id": 99 }, { "name": "n{{number}}", "id": {{raftId}} }] }
            """;
        return $"configuration {Convert.ToBase64String(Encoding.UTF8.GetBytes(json))}";
    }

    /// <summary>A running fleet of the servers with these numbers. A negative number stands for one that has never reported.</summary>
    public static KnownFleet Fleet(params int[] numbers) =>
        Unfounded with
        {
            IsFounded = true,
            Status = new NodeStatus
            {
                Cluster = Cluster,
                Node = "n1",
                Version = "1",
                UptimeSeconds = 1,
                Role = "leader",
                Term = 1,
                Leader = "n1",
                LastIndex = 1,
                CommitIndex = 1,
                AppliedIndex = 1,
                State = new StateStatus(1, ""),
                Nodes = [.. numbers.Select(number => Entry(Math.Abs(number), hasReported: number > 0))],
                Servers = [.. numbers.Select(number => Server(Math.Abs(number)))],
                Domain = new DomainReport("vpn.example.com", [], null, null, null),
                Operations = [],
                Picture = new PictureStatus(true, null, null),
            },
        };

    private static FleetNodeStatus Entry(int number, bool hasReported) =>
        new()
        {
            Name = $"n{number}",
            RaftId = (ulong)number,
            Address = $"203.0.113.{number}",
            ServicePort = 443,
            Api = hasReported ? "127.0.0.1:7480" : "",
            Condition = "healthy",
            Health = "healthy",
            HealthSince = null,
            Control = "reachable",
            ServiceUp = [],
            ServiceDown = [],
            Published = true,
        };

    private static ServerStatus Server(int number) =>
        new()
        {
            Id = $"n{number}",
            Address = $"203.0.113.{number}",
            Role = "voter",
            State = "healthy",
            Since = null,
            Published = true,
            Why = "",
            ReachedBy = [],
            NotReachedBy = [],
        };
}
