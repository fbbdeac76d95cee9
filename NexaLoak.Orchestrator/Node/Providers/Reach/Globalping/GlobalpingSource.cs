using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;
using static System.FormattableString;
using ProbeResult = NexaLoak.Orchestrator.Providers.Reach.Globalping.GlobalpingMeasurement.ProbeResult;

namespace NexaLoak.Orchestrator.Providers.Reach.Globalping;

/// <summary>
/// Volunteers' probes at <c>globalping.io</c>, in home and mobile networks. They load the observers' page, or only connect without one.
/// </summary>
internal sealed class GlobalpingSource : ISharedSource
{
    // The probes give up after 30 s at the latest.
    private static readonly TimeSpan ResultTimeout = TimeSpan.FromSeconds(40);

    private readonly GlobalpingOptions _options;
    private readonly GlobalpingQuota _quota;
    private readonly SourcePace _pace;
    private readonly ReachApi _api;

    public GlobalpingSource(string name, GlobalpingOptions options, HttpClient http, TimeProvider time)
    {
        Name = name;
        _options = options;
        _pace = new SourcePace(time);
        _quota = new GlobalpingQuota(options, time);
        _api = new ReachApi("Globalping", options.Api, options.Token, _pace, http, time);
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public string Kind => Observer.Globalping;

    /// <inheritdoc/>
    public bool LoadsPage => true;

    /// <inheritdoc/>
    public double QuotaLeft => _quota.Left;

    /// <inheritdoc/>
    public TimeSpan IntervalFor(int targets) => _quota.IntervalFor(targets);

    /// <inheritdoc/>
    public ReachQuota QuotaFor(int targets, TimeSpan interval) => _quota.For(targets, interval);

    /// <inheritdoc/>
    public Task<ReachResult?> LookAsync(IReadOnlyList<ReachTarget> servers, CancellationToken cancellationToken) =>
        LookAsync(servers, [], cancellationToken);

    /// <inheritdoc/>
    public async Task<ReachResult?> LookAsync(
        IReadOnlyList<ReachTarget> targets, IReadOnlyList<Observer> kept, CancellationToken cancellationToken)
    {
        if (_pace.IsResting)
        {
            return null;
        }

        var pass = new Pass(new GlobalpingPanel(_options, kept.Where(observer => observer.Source == Kind)));
        string error = await _pace.TestEachAsync(
            targets, () => pass.Seen.GroupBy(one => one.Network, one => one.Sight), target => TestAsync(target, pass, cancellationToken))
            .ConfigureAwait(false);
        ReachRound[] rounds =
        [
            .. pass.Seen.GroupBy(one => one.Network).Select(network => new ReachRound(
                $"{Name}/{network.Key}",
                network.Key,
                network.First().Country,
                [.. network.Select(one => one.Sight).GroupBy(sight => sight.Node).Select(BestOf)])),
        ];
        return ReachResult.Of(rounds, error, Warnings(pass));
    }

    // Of several probes in a network one may be broken. What one of them reaches is reached.
    private static ReachSight BestOf(IEnumerable<ReachSight> sights) => sights.OrderBy(sight => sight.Reach switch { ReachClass.Ok => 0, ReachClass.Unknown => 2, _ => 1 }).First();

    private IEnumerable<string> Warnings(Pass pass)
    {
        string[] missing = [.. _options.Countries.Except(pass.Seen.Select(one => one.Country))];
        if (pass.Seen.Count > 0 && missing.Length > 0)
        {
            yield return $"Globalping has no probes in home or mobile networks in {string.Join(", ", missing)}.";
        }

        if (pass.Credits > 0)
        {
            string left = pass.CreditsLeft is { } credits ? Invariant($", and {credits} remain") : "";
            yield return Invariant($"The free quota is used up: the last round cost {pass.Credits} credits{left}.");
        }
    }

    private async Task TestAsync(ReachTarget server, Pass pass, CancellationToken cancellationToken)
    {
        bool isPage = server.Page.Length > 0;
        IReadOnlyList<ProbeResult> results = await MeasureWithFullPanelAsync(server, isPage, pass, cancellationToken)
            .ConfigureAwait(false);
        IReadOnlyList<ProbeResult>? pings = null;
        for (int i = 0; i < results.Count; i++)
        {
            if (results[i] is not { Probe: { Asn: > 0 } probe, Result: { } finding })
            {
                continue;
            }

            GlobalpingVerdict verdict =
                isPage ? GlobalpingVerdict.OfPage(finding, server.AcceptsAnyPage) : GlobalpingVerdict.OfPing(finding);
            if (verdict.NeedsPing)
            {
                // A measurement that reuses probes lists them in the same order.
                pings ??= await MeasureAsync(server, isPage: false, pass, cancellationToken).ConfigureAwait(false);
                verdict = i < pings.Count && pings[i] is { Result: { } ping } same && same.Probe == probe ? verdict.After(ping) : verdict;
            }

            var sight = new ReachSight { Node = server.Node, Address = server.Address, Reach = verdict.Reach, Evidence = verdict.Evidence };
            pass.Seen.Add((GlobalpingPanel.NetworkOf(probe), probe.Country ?? "", sight));
        }
    }

    // A network without a probe is silently left out, so the first measurement is repeated with a replacement.
    private async Task<IReadOnlyList<ProbeResult>> MeasureWithFullPanelAsync(
        ReachTarget server, bool isPage, Pass pass, CancellationToken cancellationToken)
    {
        try
        {
            bool isFirst = pass.FirstId is null;
            IReadOnlyList<ProbeResult> results = await MeasureAsync(server, isPage, pass, cancellationToken).ConfigureAwait(false);
            if (!isFirst || !pass.Panel.VacateAllBut(results.Select(result => result?.Probe)))
            {
                return results;
            }
        }
        catch (ReachException error) when (error.Status is HttpStatusCode.UnprocessableEntity && pass.FirstId is null)
        {
            if (!pass.Panel.VacateAllBut([]))
            {
                throw;
            }
        }

        pass.FirstId = null;
        return await MeasureAsync(server, isPage, pass, cancellationToken).ConfigureAwait(false);
    }

    private async Task<IReadOnlyList<ProbeResult>> MeasureAsync(
        ReachTarget server, bool isPage, Pass pass, CancellationToken cancellationToken)
    {
        ReachApi.Response created = await _api.SendAsync("v1/measurements", Request(server, isPage, pass), cancellationToken)
            .ConfigureAwait(false);
        string id = created.Body.Text("id") is { Length: > 0 } text ? text : throw _api.Malformed();

        // All servers are tried from the same places: only so a network can be seen to reach one and not another.
        pass.FirstId ??= id;
        _quota.Update(created.Headers);
        pass.Credits += ReachApi.Number(created.Headers, "X-Credits-Consumed") ?? 0;
        pass.CreditsLeft = ReachApi.Number(created.Headers, "X-Credits-Remaining") ?? pass.CreditsLeft;
        JsonElement result = await _api.PollAsync(
            $"v1/measurements/{Uri.EscapeDataString(id)}", json => json.Text("status") != "in-progress", ResultTimeout, cancellationToken)
            .ConfigureAwait(false);
        try
        {
            return ProviderJson.Read(result, GlobalpingJson.Default.GlobalpingMeasurement).Results ?? throw _api.Malformed();
        }
        catch (JsonException)
        {
            throw _api.Malformed();
        }
    }

    private static JsonObject Request(ReachTarget server, bool isPage, Pass pass)
    {
        JsonNode places = pass.FirstId is { } id ? JsonValue.Create(id) : pass.Panel.ToLocations();
        var page = new JsonObject { ["method"] = "GET", ["host"] = server.Domain, ["path"] = $"/{server.Page}" };
        JsonObject measurement = isPage
            ? new() { ["protocol"] = "HTTPS", ["port"] = server.Port, ["request"] = page }
            : new() { ["protocol"] = "TCP", ["port"] = server.Port, ["packets"] = 3 };
        return new JsonObject
        {
            ["type"] = isPage ? "http" : "ping", ["target"] = server.Address, ["locations"] = places, ["measurementOptions"] = measurement,
        };
    }

    private sealed class Pass(GlobalpingPanel panel)
    {
        public GlobalpingPanel Panel => panel;

        public List<(string Network, string Country, ReachSight Sight)> Seen { get; } = [];

        public string? FirstId { get; set; }

        public long Credits { get; set; }

        public int? CreditsLeft { get; set; }
    }
}
