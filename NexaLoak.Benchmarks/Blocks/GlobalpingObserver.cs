using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using NexaLoak.Orchestrator.Demo.Emulators;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Orchestrator.Up.Stages;
using Outcome = NexaLoak.Benchmarks.Blocks.GlobalpingEmulator.Outcome;

namespace NexaLoak.Benchmarks.Blocks;

/// <summary>Serves the Globalping emulator to a fleet. Its probes open real connections from the users' network.</summary>
internal sealed class GlobalpingObserver : IAsyncDisposable
{
    private const int Port = 8_082;
    private const int NetworksPerCountry = 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private readonly Machine _users;
    private readonly Action _onControl;
    private readonly HttpClient _http;
    private readonly List<IAsyncDisposable> _open = [];

    /// <param name="users">The users' network.</param>
    /// <param name="onControl">Called after each test of a control target, which ends a routine round.</param>
    public GlobalpingObserver(Machine users, Action onControl)
    {
        (_users, _onControl) = (users, onControl);
        Service = new GlobalpingEmulator(TimeProvider.System, new Random(1), (_, target) => Task.Run(() => TestAsync(target)));
        _http = new HttpClient(Service) { BaseAddress = new Uri($"http://127.0.0.1:{Port}/") };
    }

    public GlobalpingEmulator Service { get; }

    private static IPEndPoint Control => IPEndPoint.Parse(OutsideCheck.DefaultControls[0]);

    /// <summary>Starts the API and a stand-in for the first default control target. Returns the config of <c>up --observe</c>.</summary>
    public async Task<string> StartAsync(NetworkFleet fleet, string countries, CancellationToken cancellationToken)
    {
        Array.ForEach(countries.Split(','), country => Service.AddCountry(country, NetworksPerCountry));
        await fleet.World.RunAsync($"ip address add {Control.Address}/32 dev lo", cancellationToken);
        var api = new IPEndPoint(IPAddress.Loopback, Port);
        WebApplication app = EmbeddedHostLifetime.Build(kestrel => Array.ForEach([api, Control], kestrel.Listen));
        app.Run(ForwardAsync);
        _open.AddRange([.. fleet.Servers.Select(server => new Doorway(server.Machine, Port, api)), app]);
        await app.StartAsync(cancellationToken);

        JsonNode config = JsonNode.Parse(ObserverOffer.ConfigFor(countries)!)!;
        config["observers"]![0]!["api"] = _http.BaseAddress!.ToString();
        return config.ToJsonString();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_open.Select(one => one.DisposeAsync().AsTask()));
        _http.Dispose();
    }

    private async Task ForwardAsync(HttpContext context)
    {
        using var request = new HttpRequestMessage(HttpMethod.Parse(context.Request.Method), context.Request.Path.Value);
        request.Content = new StreamContent(context.Request.Body);
        using HttpResponseMessage response = await _http.SendAsync(request, context.RequestAborted);
        context.Response.StatusCode = (int)response.StatusCode;
        foreach ((string name, IEnumerable<string> values) in response.Headers)
        {
            context.Response.Headers[name] = values.Single();
        }

        await response.Content.CopyToAsync(context.Response.Body, context.RequestAborted);
    }

    private async Task<Outcome> TestAsync(ReachTarget target)
    {
        var endpoint = new IPEndPoint(IPAddress.Parse(target.Address), target.Port);
        using Socket? socket = await UrlObserver.ConnectAsync(_users, endpoint, Timeout);
        if (endpoint.Equals(Control))
        {
            _onControl();
        }

        if (socket is null || target.Page.Length == 0)
        {
            return socket is null ? Outcome.Dropped : Outcome.Reached;
        }

        var page = new PageAddress(target.Domain, target.Page, IsTls: true, Pin: []);
        await using PageConnection? connection = await PageConnection.SecureAsync(socket, page, page.Name, mustBeTrusted: false, default);
        PageAnswer? answer = connection is null ? null : await connection.AskAsync("GET", page, "", default, Timeout, default);
        return answer switch
        {
            { Status: 200, Body.Length: ObserversPage.Length } => Outcome.Reached,
            { IsStalled: true } => Outcome.Stalled,
            null or { Status: 0 or 200 } => Outcome.Reset,
            _ => Outcome.NotFound,
        };
    }
}
