using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Censor;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>The country that the fleet's users live in, while a scenario needs one: an observer in each of its networks tries the servers every second.</summary>
internal sealed class CensoredCountry : IAsyncDisposable
{
    private readonly ScenarioContext _context;
    private readonly CensorEmulator _censor;
    private readonly string _document;

    private CensoredCountry(ScenarioContext context, CensorEmulator censor, string document) => (_context, _censor, _document) = (context, censor, document);

    /// <summary>Names observers to the fleet.</summary>
    public static async Task<CensoredCountry> FoundAsync(ScenarioContext context, CancellationToken cancellationToken)
    {
        DemoServer leader = await context.LeaderAsync(cancellationToken);
        CensorEmulator censor = await CensorEmulator.StartAsync(cancellationToken);
        var country = new CensoredCountry(context, censor, Path.Combine(Path.GetDirectoryName(leader.Configuration)!, "observers.json"));
        await country.NameAsync(CensorEmulator.Networks.Select(country.Observer), cancellationToken);
        return country;
    }

    /// <summary>Keeps all networks, or some, from a server.</summary>
    public void Block(DemoServer server, params IReadOnlyList<string> networks) => _censor.Block(server.Address, networks.Count > 0 ? networks : CensorEmulator.Networks);

    /// <summary>Lets everybody reach a server again.</summary>
    public void Free(DemoServer server) => _censor.Block(server.Address, CensorEmulator.Networks, isBlocked: false);

    /// <summary>Closes the border, or opens it.</summary>
    public void CloseBorder(bool isClosed) => _censor.IsBorderClosed = isClosed;

    /// <summary>Lets further rounds pass.</summary>
    public async Task PassAsync(DemoServer server, int rounds, CancellationToken cancellationToken)
    {
        int until = _censor.RoundsOn(server.Address) + rounds;
        while (_censor.RoundsOn(server.Address) < until)
        {
            // A change of leader is a reason to wait, and nothing else is: the scenario's own limit ends this.
            await Task.Delay(TimeSpan.FromMilliseconds(100), cancellationToken);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _censor.DisposeAsync();
        if (_context.Fleet.Alive.Count > 0)
        {
            await NameAsync([], CancellationToken.None);
        }
    }

    private JsonObject Observer(string network) => new()
    {
        ["name"] = network.ToLowerInvariant(),
        ["network"] = network,
        ["country"] = "XX",
        ["url"] = $"{_censor.Address}{network}?host={{address}}&port={{port}}",
        ["own"] = true,
    };

    private async Task NameAsync(IEnumerable<JsonObject> observers, CancellationToken cancellationToken)
    {
        DemoServer asked = _context.Fleet.Alive[0];
        var config = new JsonObject { ["everySeconds"] = 1, ["controls"] = CensorEmulator.Control, ["observers"] = new JsonArray([.. observers]) };
        await File.WriteAllTextAsync(_document, config.ToJsonString(), cancellationToken);
        await ScenarioContext.CommandAsync(cancellationToken, "ban", "observers", _document, "--config", asked.Configuration);
    }
}
