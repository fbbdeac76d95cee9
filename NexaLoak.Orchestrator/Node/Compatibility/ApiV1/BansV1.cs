using System.Globalization;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Bans;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for bans, observers and probes.</summary>
internal static class BansV1
{
    private const string Dismissed = "Whoever says otherwise now is not believed until he has reached it himself.";
    private const string NoObservers =
        "Nobody looks from outside: the fleet goes by its users' own connections. Name observers with 'nexaloak ban observers FILE'.";

    public static V1Route[] Routes =>
        [
            new V1Route<PageRequest, Page<BanResponse>>(BanOperations.List, "GET /bans", (_, context) =>
                BanTable.Of(context.Fleet, Timestamp.Of(context.NowUnixMs))
            ),
            new V1Route<NameRequest, BanResponse>(BanOperations.Confirm, "POST /bans/{name}/confirm", (ban, _) =>
                ban.Networks.Count > 0
                    ? $"{ban.Server} leaves the domain. It comes back once it is reached again, "
                        + $"or when you say 'nexaloak ban clear {ban.Server}'."
                    : $"{ban.Server} leaves the domain until you say 'nexaloak ban clear {ban.Server}': no observer finds it banned."
            )
            {
                DryRunText = (ban, _) => $"{ban.Server} would leave the domain as a banned server, whatever holds the fleet back.",
            },
            new V1Route<NameRequest, BanResponse>(BanOperations.Clear, "POST /bans/{name}/clear", (ban, _) =>
                $"{ban.Server} counts as reached. {Dismissed}"
            )
            {
                DryRunText = (ban, _) => $"{ban.Server} would count as reached, and come back. {Dismissed}",
            },
            new V1Route<PageRequest, Page<ObserverResponse>>(BanOperations.ListObservers, "GET /observers", (page, context) =>
                page.Total == 0 ? NoObservers : string.Join('\n', page.Items.Select(observer => Describe(observer, context.NowUnixMs)))
            ),
            new V1Route<ContentRequest, ObserverConfigResponse>(BanOperations.SetObserverConfig, "POST /observers", (config, _) =>
                Describe(config)
            )
            {
                BodyField = "content",
            },
            new V1Route<CreateProbeRequest, ProbeTokenResponse>(ProbeOperations.Create, "POST /probes/{name}", (probe, _) => probe.Token!)
            {
                DryRunText = (probe, _) => $"The probe {probe.Name} would get a token. Nothing was changed.",
            },
            new V1Route<NameRequest, RemovedResponse>(ProbeOperations.Delete, "DELETE /probes/{name}", (probe, _) =>
                $"Nobody listens to the probe {probe.Name} any more."
            ),
        ];

    private static string Describe(ObserverConfigResponse config)
    {
        string who = config.Observers.Count == 1 ? "1 observer looks" : $"{config.Observers.Count} observers look";
        return config.Observers.Count == 0
            ? "From now on the fleet goes by its users' own connections alone."
            : string.Create(
                CultureInfo.InvariantCulture,
                $"From now on {who} every {config.IntervalSeconds:0} s. 'nexaloak ban list' shows what they find."
            );
    }

    private static string Describe(ObserverResponse observer, long nowUnixMs) =>
        $"{observer.Name}: "
        + string.Join("; ", observer.Networks.Select(seen => Describe(seen, nowUnixMs)).DefaultIfEmpty("has told nothing yet"));

    private static string Describe(ObserverNetwork seen, long nowUnixMs)
    {
        string location = seen.Country is null || seen.Country == seen.Network ? seen.Network : $"{seen.Network} ({seen.Country})";
        long seconds = Math.Max(0, (nowUnixMs - seen.LastSeenAt.ToUnixTimeMilliseconds()) / TimeSpan.MillisecondsPerSecond);
        return $"{location}, heard {seconds} s ago{(seen.Isolated ? ", reaches no server" : "")}";
    }
}
