using System.CommandLine;
using System.ComponentModel.DataAnnotations;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Emulators.Clouds;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak demo emulate</c>: stand-ins for services outside, to try things out with.</summary>
internal static class EmulateCommand
{
    private static readonly TimeSpan BootTime = TimeSpan.FromSeconds(2);

    private static readonly Option<string> Zone = CheckedOption.Domain("--zone", "The emulated zone. The default is example.com.");
    private static readonly Option<string> SecondZone = CheckedOption.Domain("--second-zone", "Another zone, to try a change of the domain.");

    private static readonly Option<string?> Token = new("--token")
    {
        Description = "The API token to accept: at least 40 letters, digits, '-' or '_'. The default is random.",
        HelpName = "TOKEN",
    };

    private static readonly Option<int> ApiPort = CheckedOption.Port(
        "--api-port",
        "TCP port of the API on 127.0.0.1; 0 picks a free one.",
        port: 0,
        least: 0
    );
    private static readonly Option<int> DnsPort = CheckedOption.Port(
        "--dns-port",
        "UDP and TCP port of the name server on 127.0.0.1; 0 picks a free one.",
        port: 0,
        least: 0
    );
    private static readonly Option<bool> Json = new("--json") { Description = "Print one JSON object instead of text." };

    private static readonly Option<string> Machine = new("--machine")
    {
        Description = "Program that acts as a server. It gets the server's address and cloud-init file, and is stopped when the server "
            + "is deleted.",
        HelpName = "FILE",
        Required = true,
    };

    private static readonly Option<string> Network = new("--subnet", "--network")
    {
        Description = "First two octets of the servers' addresses.",
        HelpName = "N.N",
        DefaultValueFactory = _ => "127.0",
    };

    public static Command Build()
    {
        var cloudflare = new Command(
            "cloudflare",
            "Emulate Cloudflare's API and name server on 127.0.0.1, until Ctrl-C. Nothing is saved."
        )
        {
            Zone, SecondZone, Token, ApiPort, DnsPort, Json,
        };
        cloudflare.WithExamples("nexaloak demo emulate cloudflare --zone example.com");
        cloudflare.SetAction(RunAsync);
        var clouds = new Command("clouds", "Emulate the APIs of Hetzner Cloud, DigitalOcean and Vultr on 127.0.0.1, until Ctrl-C. "
            + "Your program runs their servers.") { Machine, Network, Json };
        clouds.WithExamples("nexaloak demo emulate clouds --machine ./start-server");
        clouds.SetAction(RentAsync);
        return new Command("emulate", "Emulate Cloudflare or cloud providers for testing.") { cloudflare, clouds }.WithExamples(
            "nexaloak demo emulate cloudflare"
        );
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        using var stop = new StopSignal();
        CloudflareEmulator emulator = await StartAsync(arguments, stop.Token);
        await using (emulator.ConfigureAwait(false))
        {
            arguments.InvocationConfiguration.Output.WriteLine(arguments.GetValue(Json) ? DescribeAsJson(emulator) : Describe(emulator));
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
            throw new OperatorException($"{program} does not exist. Specify a program that starts a server with --machine.");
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

            arguments.InvocationConfiguration.Output.WriteLine(arguments.GetValue(Json) ? apis.ToJsonString() : string.Join('\n', apis.Select(api => $"{api.Key}: {api.Value}")));
            await Task.Delay(Timeout.Infinite, stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return 0;
    }

    private static async Task<CloudflareEmulator> StartAsync(ParseResult arguments, CancellationToken stop)
    {
        var options = new CloudflareEmulatorOptions
        {
            ZoneName = CheckedOption.ReadDomain(arguments.CommandResult, Zone) is { Length: > 0 } zone ? zone : "example.com",
            MoreZones = CheckedOption.ReadDomain(arguments.CommandResult, SecondZone) is { Length: > 0 } second ? [new(second, "active")] : [],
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
        An emulated Cloudflare serves the zone {emulator.ZoneName} until Ctrl-C.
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
