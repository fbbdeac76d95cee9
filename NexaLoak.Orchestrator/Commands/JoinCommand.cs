using System.CommandLine;
using System.Net;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.ControlChannel.Joining;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak node join</c>: takes this machine into a fleet.</summary>
internal static class JoinCommand
{
    private static readonly Argument<string> Token = new("TOKEN")
    {
        Description = "The output of 'nexaloak servers join-token' on a voter; - for standard input.",
    };

    private static readonly Option<string> Out = new("--out")
    {
        Description = "Directory for the server's configuration and key.",
        HelpName = "DIR",
        DefaultValueFactory = _ => PackageLayout.ConfigurationDirectory,
    };

    private static readonly Option<string?> Data = new("--data")
    {
        Description = $"The server's data directory. The default is {PackageLayout.DataDirectory}, or DIR/data with another --out.",
        HelpName = "DIR",
    };

    private static readonly Option<string?> Name = CheckedOption.Server("--name", "The server's name. By default the fleet chooses one.");

    private static readonly Option<string?> Address = new("--address")
    {
        Description = "IPv4 address of this machine to join with, when it has several.",
        HelpName = "IP",
    };

    private static readonly Option<string?> Ipv6 = new("--ipv6")
    {
        Description = "IPv6 address of this machine to publish as well.",
        HelpName = "IP",
    };

    private static readonly Option<int> VpnPort = CheckedOption.Port(
        "--vpn-port",
        "TCP port of the VPN service; 0 uses the same port as the other servers.",
        port: 0,
        least: 0
    );
    private static readonly Option<string?> Country = new("--country")
    {
        Description = "The server's country, such as nl. Voters are spread over countries.",
        HelpName = "NAME",
    };
    private static readonly Option<string?> Provider = new("--provider")
    {
        Description = "The hosting provider, such as hetzner. Voters are spread over providers.",
        HelpName = "NAME",
    };
    private static readonly Option<bool> BehindNat = new("--behind-nat")
    {
        Description = "Mark this server as behind NAT, so that users reach it through relays.",
    };
    private static readonly Option<bool> NoStart = new("--no-start") { Description = "Write the files, but do not start the node." };

    public static Command Build()
    {
        Address.Validators.Add(static result => CheckedOption.Require(result, FleetRules.IsAddress, "is not an IPv4 address, such as 203.0.113.7."));
        Ipv6.Validators.Add(static result => CheckedOption.Require(
            result,
            typed => IPAddress.TryParse(typed, out IPAddress? address) && FleetRules.IsIpv6(address.ToString()),
            "is not an IPv6 address, such as 2001:db8::7."));
        var command = new Command("join", "Add this server to a fleet, with a token from 'servers join-token'.")
        {
            Token, Name, Address, Ipv6, VpnPort, Country, Provider, BehindNat, Out, Data, NoStart,
        };
        command.WithExamples("nexaloak node join TOKEN --country nl", "nexaloak node join - --behind-nat < token.txt");
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string text = arguments.GetRequiredValue(Token);
        if (!JoinToken.TryParse(text == "-" ? await Console.In.ReadToEndAsync(cancellationToken) : text, out JoinToken? token))
        {
            throw new OperatorException(
                "The token is damaged. Copy all of it, starting with nexaloak1-, or create a new one with 'nexaloak servers join-token'."
            );
        }

        string folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(arguments.GetRequiredValue(Out)));
        bool isPackaged = folder == PackageLayout.ConfigurationDirectory;
        string data = arguments.GetValue(Data) is { } named ? Path.GetFullPath(named) : isPackaged ? PackageLayout.DataDirectory : "data";
        var wish = new JoinWish(
            arguments.GetValue(Name) ?? "",
            arguments.GetValue(Address) is { } address ? IPAddress.Parse(address) : null,
            arguments.GetValue(VpnPort),
            arguments.GetValue(Country) ?? "",
            arguments.GetValue(Provider) ?? "")
        {
            IsBehindNat = arguments.GetValue(BehindNat),
        };
        using var launcher = new ChildLauncher();
        NodeUnit? unit = isPackaged ? await NodeUnit.FindAsync(launcher, cancellationToken) : null;
        var files = new ServerFiles(folder, launcher, unit);
        await files.RequireUnusedAsync(data, cancellationToken);
        JoinedServer server = await new Joiner(token, wish, files.PrepareKey(), data).JoinAsync(cancellationToken);
        await files.WriteAsync(server with { Ipv6 = arguments.GetValue(Ipv6) ?? "" }, cancellationToken);
        TextWriter output = arguments.InvocationConfiguration.Output;
        output.WriteLine($"This server has joined the fleet as {server.Name}, at {server.Address}.");
        if (unit is null || arguments.GetValue(NoStart))
        {
            string serve = $"nexaloak node serve --config {Path.Combine(folder, FleetFolder.ConfigurationFile)}";
            output.WriteLine($"Start it with: {(unit is null ? serve : "systemctl start nexaloak")}");
            return 0;
        }

        await unit.StartAsync(cancellationToken);
        output.WriteLine(arguments.GetValue(BehindNat)
            ? "It is running. Users reach it through the relays set with 'nexaloak servers relays enable'."
            : "It is running. Its address is published in DNS once its VPN service responds; see 'nexaloak status'.");
        return 0;
    }
}
