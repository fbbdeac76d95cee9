using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Benchmarks.Blocks;

/// <summary>
/// Globalping's measurements as its source defines them: the choice of probes, their reuse by a measurement's ID, and the free quota. In
/// each hour, a tenth of the probes are offline. The fleet simulation uses it too. Thread-safe.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="random">Draws the probes.</param>
/// <param name="run">Runs a test on one probe. The target has no page in a TCP ping.</param>
internal sealed class GlobalpingEmulator(
    TimeProvider time,
    Random random,
    Func<GlobalpingEmulator.Host, ReachTarget, Task<GlobalpingEmulator.Outcome>> run
) : HttpMessageHandler
{
    private const int FreeTests = 250;
    private const int MaxTestsPerMeasurement = 50;
    private const double OfflineShare = 0.1;

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly string WholePage = new('.', 8_000);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Test[]> _measurements = [];
    private HashSet<Host> _offline = [];
    private TimeSpan _churnsAt;
    private TimeSpan _resetsAt;
    private int _spent;

    internal enum Outcome
    {
        Reached,
        Dropped,
        Reset,
        Stalled,
        NotFound,
        ProbeFailed,
    }

    public List<Host> Probes { get; } = [];

    public int MostTestsInAnHour { get; private set; }

    /// <summary>The measurements that exceeded the quota.</summary>
    public int Refusals { get; private set; }

    /// <summary>Adds one to three probes in each of several networks.</summary>
    public void AddCountry(string country, int networks)
    {
        foreach (int asn in Enumerable.Range(Probes.Select(probe => probe.Asn).DefaultIfEmpty(64_499).Max() + 1, networks))
        {
            Probes.AddRange(Enumerable.Range(0, random.Next(1, 4)).Select(number => new Host(country, asn, number)));
        }
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        string body = request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken);
        lock (_gate)
        {
            return (request.Method.Method, request.RequestUri!.AbsolutePath.Split('/')) switch
            {
                ("POST", ["", "v1", "measurements"]) => Create(JsonNode.Parse(body)!),
                ("GET", ["", "v1", "measurements", var id]) when _measurements.TryGetValue(id, out Test[]? tests) => Read(id, tests),
                _ => Refuse(HttpStatusCode.NotFound, "not_found"),
            };
        }
    }

    private static HttpResponseMessage Respond(HttpStatusCode status, string json) => new(status) { Content = new StringContent(json) };

    private static HttpResponseMessage Refuse(HttpStatusCode status, string type) =>
        Respond(status, $$"""{ "error": { "type": "{{type}}" } }""");

    private static HttpResponseMessage Read(string id, Test[] tests)
    {
        string status = tests.All(test => test.Result?.IsCompleted ?? true) ? "finished" : "in-progress";
        IEnumerable<string> results = tests.Select(test =>
            $$"""{ "probe": { "country": "{{test.Probe.Country}}", "asn": {{test.Probe.Asn}} }, "result": {{Describe(test)}} }"""
        );
        return Respond(HttpStatusCode.OK, $$"""{ "id": "{{id}}", "status": "{{status}}", "results": [{{string.Join(',', results)}}] }""");
    }

    private static string Describe(Test test) =>
        test.Result switch
        {
            null => """{ "status": "offline" }""",
            { IsCompleted: false } => """{ "status": "in-progress" }""",
            { Result: Outcome.ProbeFailed } => Failure("internal", "Test failed."),
            { Result: var outcome } when test.IsPing =>
                $$"""{ "status": "finished", "stats": { "rcv": {{(outcome == Outcome.Dropped ? 0 : 3)}} } }""",
            { Result: Outcome.Dropped } => Failure("target", "Request timed out while establishing the TCP connection."),
            { Result: Outcome.Reset } => Failure("target", "read ECONNRESET"),
            { Result: Outcome.Stalled } => Failure("target", "Request timed out while downloading the response."),
            { Result: Outcome.NotFound } => """{ "status": "finished", "statusCode": 404 }""",
            _ => $$"""{ "status": "finished", "statusCode": 200, "rawBody": "{{WholePage}}" }""",
        };

    private static string Failure(string source, string output) =>
        $$"""{ "status": "failed", "failureSource": "{{source}}", "rawOutput": "{{output}}" }""";

    private static ReachTarget TargetOf(JsonNode request, JsonNode options) =>
        new("", (string)request["target"]!, (int)options["port"]!)
        {
            Domain = (string?)options["request"]?["host"] ?? "",
            Page = ((string?)options["request"]?["path"] ?? "").TrimStart('/'),
        };

    private HttpResponseMessage Create(JsonNode request)
    {
        TimeSpan now = time.GetElapsedTime(0);
        (_spent, _resetsAt) = now < _resetsAt ? (_spent, _resetsAt) : (0, now + Hour);
        if (now >= _churnsAt)
        {
            (_offline, _churnsAt) = ([.. Probes.Where(_ => random.NextDouble() < OfflineShare)], now + Hour);
        }

        JsonArray? locations = request["locations"] as JsonArray;
        Host[] chosen = locations is null
            ? [.. _measurements.GetValueOrDefault((string)request["locations"]!, []).Select(test => test.Probe)]
            : [.. locations.SelectMany(location => Draw(location!)).Distinct()];

        // The quota is checked for all requested probes, and charged for those that run.
        int requested = locations?.Sum(location => (int)location!["limit"]!) ?? chosen.Count(IsOnline);
        Refusals += _spent + requested > FreeTests ? 1 : 0;
        HttpResponseMessage response =
            requested > MaxTestsPerMeasurement ? Refuse(HttpStatusCode.BadRequest, "validation_error")
            : _spent + requested > FreeTests ? Refuse(HttpStatusCode.TooManyRequests, "rate_limit_exceeded")
            : chosen.Length == 0 ? Refuse(HttpStatusCode.UnprocessableEntity, "no_probes_found")
            : Start(chosen, TargetOf(request, request["measurementOptions"]!), isPing: (string?)request["type"] == "ping");
        response.Headers.Add("X-RateLimit-Remaining", $"{FreeTests - _spent}");
        response.Headers.Add("X-RateLimit-Reset", $"{(int)Math.Round((_resetsAt - now).TotalSeconds)}");
        return response;
    }

    private HttpResponseMessage Start(Host[] chosen, ReachTarget target, bool isPing)
    {
        string id = $"m{_measurements.Count}";
        _spent += chosen.Count(IsOnline);
        MostTestsInAnHour = Math.Max(MostTestsInAnHour, _spent);
        _measurements[id] = Array.ConvertAll(chosen, probe => new Test(probe, isPing, IsOnline(probe) ? run(probe, target) : null));
        return Respond(HttpStatusCode.Accepted, $$"""{ "id": "{{id}}", "probesCount": {{chosen.Length}} }""");
    }

    private bool IsOnline(Host probe) => Probes.Contains(probe) && !_offline.Contains(probe);

    // One probe from each network, those with many probes first, and only then a second one.
    private IEnumerable<Host> Draw(JsonNode location)
    {
        (string? country, int? asn) = ((string?)location["country"], (int?)location["asn"]);
        Host[] matching = [.. Probes.Except(_offline).Where(probe => probe.Country == country && probe.Asn == (asn ?? probe.Asn))];
        random.Shuffle(matching);
        return matching
            .GroupBy(probe => probe.Asn)
            .OrderByDescending(network => network.Count() / 2)
            .SelectMany(network => network.Index())
            .OrderBy(one => one.Index)
            .Select(one => one.Item)
            .Take((int)location["limit"]!);
    }

    /// <summary>A volunteer's probe.</summary>
    internal sealed record Host(string Country, int Asn, int Number);

    private sealed record Test(Host Probe, bool IsPing, Task<Outcome>? Result);
}
