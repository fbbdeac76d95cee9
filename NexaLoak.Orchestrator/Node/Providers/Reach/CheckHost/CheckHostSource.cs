using System.Globalization;
using System.Text.Json;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Providers.Reach.CheckHost;

/// <summary>Machines of check-host.net, which try whether a port opens. That is all they can tell: a server whose connections freeze is well for them.</summary>
internal sealed class CheckHostSource : ISharedSource
{
    private const string NoResult = "the node did not complete the test";

    // The machines give up after ten seconds or so.
    private static readonly TimeSpan ResultTimeout = TimeSpan.FromSeconds(20);

    private readonly IReadOnlyList<string> _machines;
    private readonly TimeSpan _every;
    private readonly SourcePace _pace;
    private readonly ReachApi _api;

    public CheckHostSource(string name, Uri api, IReadOnlyList<string> machines, TimeSpan every, HttpClient http, TimeProvider time)
    {
        Name = name;
        _machines = machines;
        _pace = new SourcePace(time);
        _every = every;
        _api = new ReachApi("check-host.net", api, token: "", _pace, http, time);
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public string Kind => "check-host";

    /// <inheritdoc/>
    public TimeSpan IntervalFor(int targets) => _every;

    /// <inheritdoc/>
    public async Task<ReachResult?> LookAsync(IReadOnlyList<ReachTarget> servers, CancellationToken cancellationToken)
    {
        if (_pace.IsResting)
        {
            return null;
        }

        var seen = new List<(string Machine, string Network, string Country, ReachSight Sight)>();
        string error = await _pace.TestEachAsync(
            servers, () => seen.GroupBy(one => one.Machine, one => one.Sight), server => TestAsync(server, seen, cancellationToken))
            .ConfigureAwait(false);
        ReachRound[] rounds =
        [
            .. seen.GroupBy(one => one.Machine).Select(machine => new ReachRound(
                $"{Name}/{machine.Key.Split('.')[0]}",
                machine.First().Network,
                machine.First().Country,
                [.. machine.Select(one => one.Sight)])),
        ];
        string unused = error.Length > 0 ? "" : string.Join(", ", _machines.Except(seen.Select(one => one.Machine)));
        return ReachResult.Of(rounds, error, unused.Length > 0 ? [$"check-host.net did not use {unused}. Check the node names."] : []);
    }

    // [{"time":0.05,"address":"…"}] opened, [{"error":"…"}] did not, [[null]] and null say nothing.
    private static (ReachClass Reach, string Evidence) Judge(JsonElement result) =>
        result is not { ValueKind: JsonValueKind.Array } || result.GetArrayLength() == 0
            || result[0] is not { ValueKind: JsonValueKind.Object } first ? (ReachClass.Unknown, NoResult)
        : first.TryGetProperty("time", out JsonElement seconds) && seconds.ValueKind == JsonValueKind.Number ? (ReachClass.Ok, "")
        : first.Text("error") is { Length: > 0 } error ? (ReachClass.Dark, FleetRules.ToText(error, FleetLimits.EvidenceLength))
        : (ReachClass.Unknown, NoResult);

    private static string TextAt(JsonElement place, int index, string fallback) =>
        place.ValueKind == JsonValueKind.Array && place.GetArrayLength() > index && place[index] is { ValueKind: JsonValueKind.String } text ? text.GetString()! : fallback;

    private async Task TestAsync(
        ReachTarget server, List<(string, string, string, ReachSight)> seen, CancellationToken cancellationToken)
    {
        string nodes = string.Concat(_machines.Select(machine => $"&node={Uri.EscapeDataString(machine)}"));
        string query = string.Create(CultureInfo.InvariantCulture, $"check-tcp?host={server.Address}:{server.Port}{nodes}");
        JsonElement begun = (await _api.SendAsync(query, null, cancellationToken).ConfigureAwait(false)).Body;
        if (!begun.TryGetProperty("request_id", out JsonElement id)
            || !begun.TryGetProperty("nodes", out JsonElement places) || places.ValueKind != JsonValueKind.Object)
        {
            throw _api.Malformed();
        }

        JsonElement results = await _api.PollAsync(
            $"check-result/{Uri.EscapeDataString(id.ToString())}",
            json => json.EnumerateObject().All(result => result.Value.ValueKind != JsonValueKind.Null),
            ResultTimeout,
            cancellationToken).ConfigureAwait(false);
        foreach (JsonProperty place in places.EnumerateObject())
        {
            (ReachClass reach, string evidence) = Judge(results.TryGetProperty(place.Name, out JsonElement result) ? result : default);
            var sight = new ReachSight { Node = server.Node, Address = server.Address, Reach = reach, Evidence = evidence };
            seen.Add((place.Name, TextAt(place.Value, 4, place.Name), TextAt(place.Value, 0, "").ToUpperInvariant(), sight));
        }
    }
}
