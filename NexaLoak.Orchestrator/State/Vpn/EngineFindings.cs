using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

namespace NexaLoak.Orchestrator.Fleet.Vpn;

/// <summary>Describes the distribution of the engine for the status and for alerts.</summary>
internal static class EngineFindings
{
    private const long PreparationMs = 15 * TimeSpan.MillisecondsPerMinute;

    /// <summary>The findings, if any.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view)
    {
        foreach (var group in Failures(fleet).GroupBy(failure => (failure.Value.Failed, failure.Value.Error), failure => failure.Key))
        {
            string[] servers = [.. group];
            Message headline = Message.Of(
                "engine_missing",
                $"{Message.List(servers):servers} {(servers.Length == 1 ? "lacks" : "lack")} {group.Key.Failed:engine}"
            );
            FindingKind kind = group.Key.Failed == fleet.Engine.Name ? FindingKind.EngineFile : FindingKind.Independent;
            yield return new Verdict(VerdictLevel.NeedsYou, headline, 0, "", Words.Sentence(group.Key.Error)).As(kind, servers);
        }

        if (VpnRevisions.QueuedEngine(fleet) is { Length: > 0 } engine)
        {
            yield return new Wait(
                Message.Of("engine_preparing", $"Preparing the rollout of {engine:engine}"),
                view.StartOf(ObservedWaits.EngineRequest),
                Waiting(fleet),
                PreparationMs,
                Message.Of(
                    "engine_stuck",
                    $"See what is missing with {Advised.ShowEngine():show}, or run {Advised.CancelRollout():cancel}."
                )
            ).At(view.NowUnixMs);
        }
    }

    /// <summary>The reachable servers that cannot get the stable or the requested version.</summary>
    public static IEnumerable<KeyValuePair<string, EngineStock>> Failures(FleetData fleet) =>
        fleet.Engine.Stocks.Where(stock =>
            stock.Value.Failed is { Length: > 0 } name
            && (name == fleet.Engine.Name || name == fleet.Engine.Requested)
            && fleet.Server(fleet.Nodes[stock.Key]).IsConnected
        );

    /// <summary>What the rollout of the requested version waits for.</summary>
    public static Message Waiting(FleetData fleet) =>
        EngineRequests.MissingArchitectures(fleet, fleet.Engine.Requested) is { Length: > 0 } missing
            ? Message.Of(
                "engine_awaits_architecture",
                $"It begins once you have installed it for {Message.List(missing):architectures} too."
            )
        : Downloading(fleet) is { Length: > 0 } servers
            ? Message.Of("engine_awaits_download", $"It begins after the download on {Message.List(servers):servers}.")
        : Message.Of("engine_next", $"It is next.");

    /// <summary>The reachable servers that have reported neither the requested version nor an error, as they do in minutes.</summary>
    public static string[] Downloading(FleetData fleet) =>
        [
            .. from server in fleet.DocumentUses.Keys
            let name = fleet.Engine.Requested
            where fleet.Engine.Distributes(name) && fleet.Server(fleet.Nodes[server]).IsConnected
            where !fleet.Engine.Has(server, name) && fleet.Engine.StockOf(server).Failed != name
            select server,
        ];
}
