using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Censor;
using NexaLoak.Orchestrator.Demo.Emulators.Chats;
using NexaLoak.Orchestrator.Demo.Emulators.Clouds;
using NexaLoak.Orchestrator.Demo.Networks;

namespace NexaLoak.Orchestrator.Demo.Chaos.World;

/// <summary>The emulated cloud provider, chats and observers of a chaos run, and the configs that name them to the fleet.</summary>
internal sealed class OutsideServices(CloudEmulator clouds, ChatEmulator chats, CensorEmulator censor) : IAsyncDisposable
{
    /// <summary>The provider.</summary>
    public const string Vendor = "hetzner";

    /// <summary>The limit on provisioned servers.</summary>
    public const int MaxServers = 3;

    private const string SetUpScript = "set-up.sh";

    private readonly List<Doorway> _doorways = [];

    /// <summary>The cloud provider.</summary>
    public CloudEmulator Clouds => clouds;

    /// <summary>Telegram and Discord.</summary>
    public ChatEmulator Chats => chats;

    /// <summary>The observers in the censored country.</summary>
    public CensorEmulator Censor => censor;

    /// <summary>Starts the emulators.</summary>
    public static async Task<OutsideServices> StartAsync(IMachineRoom room, CancellationToken cancellationToken)
    {
        var datacenter = new Datacenter(room, TimeSpan.FromSeconds(2), TimeProvider.System) { Network = "10.250" };
        return new OutsideServices(
            await CloudEmulator.StartAsync(datacenter, TimeProvider.System, cancellationToken),
            await ChatEmulator.StartAsync(cancellationToken),
            await CensorEmulator.StartAsync(cancellationToken)
        );
    }

    /// <summary>Lets a voter reach the emulators at their loopback addresses.</summary>
    public void Connect(Machine machine)
    {
        foreach (Uri service in (Uri[])[clouds.Address, chats.Address, censor.Address])
        {
            _doorways.Add(new Doorway(machine, service.Port, new IPEndPoint(IPAddress.Loopback, service.Port)));
        }
    }

    /// <summary>Gives the fleet its alert, observer and cloud configs.</summary>
    public async Task ConfigureAsync(NetworkServer voter, string folder, bool provisions, CancellationToken cancellationToken)
    {
        await ApplyAsync(chats.Document, "alerts", "set");
        await ApplyAsync(Observers().ToJsonString(), "ban", "observers");
        if (provisions)
        {
            await File.WriteAllTextAsync(Path.Combine(folder, SetUpScript), "echo All programs are installed.\n", cancellationToken);
            await ApplyAsync(CloudConfig().ToJsonString(), "clouds");
        }

        async Task ApplyAsync(string config, params string[] command)
        {
            string file = Path.Combine(folder, $"{command[0]}.json");
            await File.WriteAllTextAsync(file, config, cancellationToken);
            await voter.CommandAsync(cancellationToken, [.. command, file]);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (Doorway doorway in _doorways)
        {
            await doorway.DisposeAsync();
        }

        await clouds.DisposeAsync();
        await chats.DisposeAsync();
        await censor.DisposeAsync();
    }

    private JsonObject Observers() =>
        new()
        {
            ["everySeconds"] = 5,
            ["controls"] = CensorEmulator.Control,
            ["observers"] = new JsonArray([
                .. CensorEmulator.Networks.Select(network => new JsonObject
                {
                    ["name"] = network.ToLowerInvariant(),
                    ["network"] = network,
                    ["country"] = "XX",
                    ["url"] = $"{censor.Address}{network}?host={{address}}&port={{port}}",
                }),
            ]),
        };

    private JsonObject CloudConfig() =>
        new()
        {
            ["limits"] = new JsonObject
            {
                ["servers"] = MaxServers,
                ["perHour"] = 20,
                ["perDay"] = 100,
                ["deletionsPerHour"] = 20,
                ["monthly"] = 100,
            },
            ["replaceAfterMinutes"] = 1,
            ["setUp"] = new JsonArray(SetUpScript),
            ["clouds"] = new JsonArray(
                new JsonObject
                {
                    ["name"] = Vendor,
                    [Vendor] = clouds.Token,
                    ["api"] = clouds.ApiOf(Vendor).ToString(),
                    ["regions"] = new JsonArray("fsn1", "hel1"),
                }
            ),
        };
}
