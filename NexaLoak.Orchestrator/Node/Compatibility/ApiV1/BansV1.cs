using System.Globalization;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Membership.Leaving;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for bans, observers and probes.</summary>
internal static class BansV1
{
    private const string Dismissed = "Observers that report it as blocked now are ignored until they have reached it again.";
    private const string NoObservers =
        "No observers are configured, so ban detection uses only the users' connections. Add observers with "
        + "'nexaloak bans observers set FILE'.";

    public static V1Route[] Routes =>
        [
            new V1Route<PageRequest, Page<BanResponse>>(BanOperations.List, "GET /bans", (_, context) =>
                BanTable.Of(context.Fleet, Timestamp.Of(context.NowUnixMs))
            ),
            new V1Route<NameRequest, BanResponse>(BanOperations.Confirm, "POST /bans/{name}/confirm", DescribeConfirmed)
            {
                DryRunText = (ban, _) =>
                    $"{ban.Server} would be marked as banned and removed from DNS, overriding the fleet's safety checks.",
            },
            new V1Route<NameRequest, BanResponse>(BanOperations.Clear, "POST /bans/{name}/clear", (ban, _) =>
                $"{ban.Server} is marked as reachable. {Dismissed}"
            )
            {
                DryRunText = (ban, _) => $"{ban.Server} would be marked as reachable, and return to DNS. {Dismissed}",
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
                $"The probe {probe.Name} was removed. Its reports are now ignored."
            ),
        ];

    private static string DescribeConfirmed(BanResponse ban, RequestContext context)
    {
        FleetData fleet = context.Fleet;
        FleetNode[] banned = [.. fleet.Nodes.Values.Where(node => node.Name == ban.Server)];
        if (banned.Any(node => SpareAddressPlanner.Repairs(fleet, node, context.NowUnixMs)))
        {
            return $"The address of {ban.Server} is marked as banned, and a spare address replaces it. 'nexaloak status' shows the move.";
        }

        if (LeavingOperations.CountOtherPublished(fleet, ban.Server) == 0)
        {
            return $"{ban.Server} is marked as banned. No other server is in DNS, so this address stays published until one is.";
        }

        string removal =
            ban.Networks.Count > 0
                ? $"{ban.Server} is removed from DNS. "
                    + $"It returns once it is reachable again, or when you run 'nexaloak bans clear {ban.Server}'."
                : $"{ban.Server} is removed from DNS until you run 'nexaloak bans clear {ban.Server}': no observer reports it as banned.";
        return Message.Join(" ", removal, BanFindings.DescribeIpv6(fleet, banned)).Text;
    }

    private static string Describe(ObserverConfigResponse config)
    {
        string who = config.Observers.Count == 1 ? "1 observer checks" : $"{config.Observers.Count} observers check";
        string when = config.Intervals.All(one => one.IntervalSeconds == config.IntervalSeconds)
            ? Every(config.IntervalSeconds)
            : Words.List([.. config.Intervals.Select(one => $"{Every(one.IntervalSeconds)} ({one.Observer})")]);
        return config.Observers.Count == 0
            ? "Ban detection now uses only the users' connections."
            : $"From now on {who} the servers {when}. 'nexaloak bans list' shows the results."
                + string.Concat(config.Quotas.Select(quota => $"\n{quota.Observer} needs {Describe(quota)}"));
    }

    private static string Every(double seconds) =>
        seconds > TimeSpan.SecondsPerMinute && seconds % TimeSpan.SecondsPerMinute == 0
            ? string.Create(CultureInfo.InvariantCulture, $"every {seconds / TimeSpan.SecondsPerMinute:0} min")
            : string.Create(CultureInfo.InvariantCulture, $"every {seconds:0} s");

    private static string Describe(ObserverResponse observer, long nowUnixMs) =>
        $"{observer.Name}: "
        + string.Join("; ", observer.Networks.Select(seen => Describe(seen, nowUnixMs)).DefaultIfEmpty("has not reported yet"))
        + (
            observer.FailureStartedAt is { } since
                ? $"\n  failing since {Words.Moment(since.ToUnixTimeMilliseconds(), nowUnixMs)}: {observer.Error}"
                : ""
        )
        + (observer.Warning is null ? "" : $"\n  warning: {observer.Warning}")
        + $"\n  rounds: {Every(observer.IntervalSeconds)}"
        + (observer.Quota is null ? "" : $"\n  quota: {Describe(observer.Quota)}");

    private static string Describe(ObserverQuota quota) =>
        string.Create(CultureInfo.InvariantCulture, $"{quota.TestsPerHour} tests an hour; {quota.FreeTestsPerHour} are free.")
        + (
            quota.TestsPerHour > (1 - RoundSchedule.LeftForRoutine) * quota.FreeTestsPerHour
                ? " That leaves too few for retests, so rounds are skipped, or may cost a token's credits. Remove or raise 'everyMinutes'."
                : " The rest are for retests of failing and new servers."
        );

    private static string Describe(ObserverNetwork seen, long nowUnixMs)
    {
        string location = seen.Country is null || seen.Country == seen.Network ? seen.Network : $"{seen.Network} ({seen.Country})";
        long seconds = Math.Max(0, (nowUnixMs - seen.LastSeenAt.ToUnixTimeMilliseconds()) / TimeSpan.MillisecondsPerSecond);
        return $"{location}, reported {seconds} s ago{(seen.Isolated ? ", reaches no server" : "")}";
    }
}
