using System.CommandLine;
using System.ComponentModel.DataAnnotations;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Emulators.Clouds;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak emulate</c>: stand-ins for services outside, to try things out with.</summary>
internal static class EmulateCommand
{
    private static readonly TimeSpan BootTime = TimeSpan.FromSeconds(2);

    private static readonly Option<string> Zone = CheckedOption.Domain("--zone", "The zone that it holds, example.com by default.");

    private static readonly Option<string?> Token = new("--token")
    {
        Description = "The API token that it lets in: at least 40 letters, digits, '-' or '_'. Drawn at random by default.",
        HelpName = "TOKEN",
    };

    private static readonly Option<int> ApiPort = CheckedOption.Port("--api-port", "TCP port of the API on 127.0.0.1; 0 takes a free one.", port: 0, least: 0);
    private static readonly Option<int> DnsPort = CheckedOption.Port("--dns-port", "UDP and TCP port of the name server on 127.0.0.1; 0 takes a free one.", port: 0, least: 0);
    private static readonly Option<bool> Json = new("--json") { Description = "Print one JSON object instead of text." };

    private static readonly Option<string> Machine = new("--machine")
    {
        Description = "Program that is a server: called with its address and the file for its first start, and ended with it.",
        HelpName = "FILE",
        Required = true,
    };

    private static readonly Option<string> Network = new("--network")
    {
        Description = "First two numbers of the servers' addresses.",
        HelpName = "N.N",
        DefaultValueFactory = _ => "127.0",
    };

    public static Command Build()
    {
        var cloudflare = new Command("cloudflare", "Cloudflare's API for one zone, and the zone's name server, on 127.0.0.1 until Ctrl-C. It forgets everything then.")
        {
            Zone, Token, ApiPort, DnsPort, Json,
        };
        cloudflare.SetAction(RunAsync);
        var clouds = new Command("clouds", "The APIs of Hetzner Cloud, DigitalOcean and Vultr on 127.0.0.1 until Ctrl-C. Their servers are yours.") { Machine, Network, Json };
        clouds.SetAction(RentAsync);
        return new Command("emulate", "Run a stand-in for a service outside, to try things out with.") { cloudflare, clouds };
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        using var stop = new StopSignal();
        CloudflareEmulator emulator = await StartAsync(arguments, stop.Token);
        await using (emulator.ConfigureAwait(false))
        {
            await arguments.InvocationConfiguration.Output.WriteLineAsync(arguments.GetValue(Json) ? DescribeAsJson(emulator) : Describe(emulator));
            await Task.Delay(Timeout.Infinite, stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return 0;
    }

    private static async Task<int> RentAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        using var stop = new StopSignal();
        string program = Path.GetFullPath(arguments.GetRequiredValue(Machine));
        if (!File.Exists(program))
        {
            throw new OperatorException($"There is no program {program}. Name one with --machine that starts a server.");
        }

        var datacenter = new Datacenter(new CommandRoom(program), BootTime, TimeProvider.System) { Network = arguments.GetRequiredValue(Network) };
        CloudEmulator emulator = await CloudEmulator.StartAsync(datacenter, TimeProvider.System, stop.Token);
        await using (emulator.ConfigureAwait(false))
        {
            var apis = new JsonObject { ["token"] = emulator.Token };
            foreach (string vendor in emulator.Vendors)
            {
                apis[vendor] = emulator.ApiOf(vendor).ToString();
            }

            await arguments.InvocationConfiguration.Output.WriteLineAsync(arguments.GetValue(Json) ? apis.ToJsonString() : string.Join('\n', apis.Select(api => $"{api.Key}: {api.Value}")));
            await Task.Delay(Timeout.Infinite, stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return 0;
    }

    private static async Task<CloudflareEmulator> StartAsync(ParseResult arguments, CancellationToken stop)
    {
        var options = new CloudflareEmulatorOptions
        {
            ZoneName = CheckedOption.ReadDomain(arguments.CommandResult, Zone) is { Length: > 0 } zone ? zone : "example.com",
            ApiPort = arguments.GetValue(ApiPort),
            DnsPort = arguments.GetValue(DnsPort),
        };
        try
        {
            return await CloudflareEmulator.StartAsync(arguments.GetValue(Token) is { } token ? options with { Token = token } : options, stop);
        }
        catch (Exception error) when (error is ValidationException or IOException)
        {
            throw new OperatorException(error.Message, error);
        }
    }

    private static string Describe(CloudflareEmulator emulator) => $"""
        An emulated Cloudflare holds the zone {emulator.ZoneName} until Ctrl-C.
          API:      {emulator.ApiBaseAddress}
          token:    {emulator.Token}
          DNS:      dig @{emulator.DnsEndPoint.Address} -p {emulator.DnsEndPoint.Port} vpn.{emulator.ZoneName} A
          journal:  {Journal(emulator)}
        A node uses it when its nexaloak.json has "dns": {"{"} "api": "{emulator.ApiBaseAddress}", … {"}"} and its token file holds the token.
        """;

    private static string DescribeAsJson(CloudflareEmulator emulator) => new JsonObject
    {
        ["zone"] = emulator.ZoneName,
        ["api"] = emulator.ApiBaseAddress.OriginalString,
        ["token"] = emulator.Token,
        ["dns"] = emulator.DnsEndPoint.ToString(),
        ["journal"] = Journal(emulator).OriginalString,
    }.ToJsonString();

    private static Uri Journal(CloudflareEmulator emulator) => new(emulator.ControlBaseAddress, "journal");
}
