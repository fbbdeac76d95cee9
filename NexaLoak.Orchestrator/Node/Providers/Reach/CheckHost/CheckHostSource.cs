using System.Globalization;
using System.Net;
using System.Text.Json;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Providers.Reach.CheckHost;

/// <summary>Machines of check-host.net, which try whether a port opens. That is all they can tell: a server whose connections freeze is well for them.</summary>
/// <param name="name">The operator's name for it.</param>
/// <param name="api">Base address of the site.</param>
/// <param name="machines">The machines to ask.</param>
/// <param name="every">Time between two rounds.</param>
/// <param name="http">Sends the requests.</param>
/// <param name="time">The clock.</param>
internal sealed class CheckHostSource(string name, Uri api, IReadOnlyList<string> machines, TimeSpan every, HttpClient http, TimeProvider time) : IReachSource
{
    // The machines give up after ten seconds or so.
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan UsualRest = TimeSpan.FromMinutes(15);

    private readonly SourcePace _pace = new(every, time);

    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public string Kind => "check-host";

    /// <inheritdoc/>
    public async Task<IReadOnlyList<ReachRound>> LookAsync(IReadOnlyList<ReachTarget> servers, CancellationToken cancellationToken)
    {
        if (!_pace.TryBegin())
        {
            return [];
        }

        var seen = new List<(string Machine, string Network, string Country, ReachSight Sight)>();
        foreach (ReachTarget server in servers)
        {
            string nodes = string.Concat(machines.Select(machine => $"&node={Uri.EscapeDataString(machine)}"));
            string query = string.Create(CultureInfo.InvariantCulture, $"check-tcp?host={server.Address}:{server.Port}{nodes}");
            if (await AskAsync(query, cancellationToken).ConfigureAwait(false) is not { ValueKind: JsonValueKind.Object } begun
                || !begun.TryGetProperty("request_id", out JsonElement id) || !begun.TryGetProperty("nodes", out JsonElement places) || places.ValueKind != JsonValueKind.Object)
            {
                break;
            }

            JsonElement results = await WaitAsync(id.ToString(), cancellationToken).ConfigureAwait(false);
            foreach (JsonProperty place in places.EnumerateObject())
            {
                (ReachClass reach, string evidence) = results.ValueKind == JsonValueKind.Object && results.TryGetProperty(place.Name, out JsonElement result)
                    ? Judge(result)
                    : (ReachClass.Unknown, "no result");
                var sight = new ReachSight { Node = server.Node, Address = server.Address, Reach = reach, Evidence = evidence };
                seen.Add((place.Name, TextAt(place.Value, 4, place.Name), TextAt(place.Value, 0, "").ToUpperInvariant(), sight));
            }
        }

        return
        [
            .. seen.GroupBy(one => one.Machine)
                .Select(machine => new ReachRound($"{name}/{machine.Key.Split('.')[0]}", machine.First().Network, machine.First().Country, [.. machine.Select(one => one.Sight)])),
        ];
    }

    // [{"time":0.05,"address":"…"}] opened, [{"error":"…"}] did not, [[null]] and null say nothing.
    private static (ReachClass Reach, string Evidence) Judge(JsonElement result) =>
        result is not { ValueKind: JsonValueKind.Array } || result.GetArrayLength() == 0 || result[0] is not { ValueKind: JsonValueKind.Object } first ? (ReachClass.Unknown, "no result")
        : first.TryGetProperty("time", out JsonElement seconds) && seconds.ValueKind == JsonValueKind.Number ? (ReachClass.Ok, "")
        : first.Text("error") is { Length: > 0 } error ? (ReachClass.Dark, error)
        : (ReachClass.Unknown, "no result");

    private static string TextAt(JsonElement place, int index, string fallback) =>
        place.ValueKind == JsonValueKind.Array && place.GetArrayLength() > index && place[index] is { ValueKind: JsonValueKind.String } text ? text.GetString()! : fallback;

    private async Task<JsonElement> WaitAsync(string id, CancellationToken cancellationToken)
    {
        long begun = time.GetTimestamp();
        JsonElement newest = default;
        while (time.GetElapsedTime(begun) < Patience)
        {
            await Task.Delay(Look, time, cancellationToken).ConfigureAwait(false);
            newest = await AskAsync($"check-result/{Uri.EscapeDataString(id)}", cancellationToken).ConfigureAwait(false);
            if (newest.ValueKind == JsonValueKind.Object && newest.EnumerateObject().All(result => result.Value.ValueKind != JsonValueKind.Null))
            {
                break;
            }
        }

        return newest;
    }

    private async Task<JsonElement> AskAsync(string path, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(api, path));
        request.Headers.Accept.ParseAdd("application/json");
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        try
        {
            using HttpResponseMessage answer = await http.SendAsync(request, patience.Token).ConfigureAwait(false);
            if (answer.StatusCode == HttpStatusCode.TooManyRequests)
            {
                _pace.Rest(answer.Headers.RetryAfter?.Delta ?? UsualRest);
            }

            return answer.IsSuccessStatusCode ? JsonElement.Parse(await answer.Content.ReadAsByteArrayAsync(patience.Token).ConfigureAwait(false)) : default;
        }
        catch (Exception error) when (error is HttpRequestException or IOException or JsonException || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return default;
        }
    }
}
