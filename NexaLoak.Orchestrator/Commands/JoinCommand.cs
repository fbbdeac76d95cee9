using System.CommandLine;
using System.Net;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.ControlChannel.Joining;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak join</c>: takes this machine into a fleet.</summary>
internal static class JoinCommand
{
    private static readonly Argument<string> Token = new("TOKEN")
    {
        Description = "What 'nexaloak join-token' printed on a server that votes; - reads it from the standard input.",
    };

    private static readonly Option<string> Out = new("--out")
    {
        Description = "Folder for the server's configuration and key.",
        HelpName = "DIR",
        DefaultValueFactory = _ => PackageLayout.ConfigurationDirectory,
    };

    private static readonly Option<string?> Data = new("--data")
    {
        Description = $"The server's data directory: {PackageLayout.DataDirectory} by default, or data in the directory of another --out.",
        HelpName = "DIR",
    };

    private static readonly Option<string?> Name = CheckedOption.Server("--name", "The name that the server is to have. The fleet gives it one by default.");

    private static readonly Option<string?> Address = new("--address")
    {
        Description = "IPv4 address of this machine to join with, when it has several.",
        HelpName = "IP",
    };

    private static readonly Option<int> VpnPort = CheckedOption.Port("--vpn-port", "TCP port of the VPN service; 0 for that of the other servers.", port: 0, least: 0);
    private static readonly Option<string?> Country = new("--country") { Description = "Where the server stands, such as nl. Voters are spread over countries.", HelpName = "NAME" };
    private static readonly Option<string?> Provider = new("--provider") { Description = "Who rents it out, such as hetzner. Voters are spread over providers.", HelpName = "NAME" };
    private static readonly Option<bool> BehindNat = new("--behind-nat") { Description = "Nobody can connect to this server from outside: users reach it through others of the fleet." };
    private static readonly Option<bool> NoStart = new("--no-start") { Description = "Write the files, and leave it to you to start the server." };

    public static Command Build()
    {
        Address.Validators.Add(static result => CheckedOption.Require(result, FleetRules.IsAddress, "is not an IPv4 address, such as 203.0.113.7."));
        var command = new Command("join", "Take this machine into a fleet, with a token that one of its servers made.")
        {
            Token, Name, Address, VpnPort, Country, Provider, BehindNat, Out, Data, NoStart,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string text = arguments.GetRequiredValue(Token);
        if (!JoinToken.TryParse(text == "-" ? await Console.In.ReadToEndAsync(cancellationToken) : text, out JoinToken? token))
        {
            throw new OperatorException("The token is damaged: copy all of it, from nexaloak1- to its end, or make a new one with 'nexaloak join-token'.");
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
        await files.WriteAsync(server, cancellationToken);
        TextWriter output = arguments.InvocationConfiguration.Output;
        await output.WriteLineAsync($"This server is {server.Name} of the fleet now, at {server.Address}.");
        if (unit is null || arguments.GetValue(NoStart))
        {
            string serve = $"nexaloak serve --config {Path.Combine(folder, FleetFolder.ConfigurationFile)}";
            await output.WriteLineAsync($"Start it with: {(unit is null ? serve : "systemctl start nexaloak")}");
            return 0;
        }

        await unit.StartAsync(cancellationToken);
        await output.WriteLineAsync(arguments.GetValue(BehindNat)
            ? "It is running. Users reach it through the servers that 'nexaloak relay serve' has named."
            : "It is running. 'nexaloak status' tells how it is; its address comes into the domain once its VPN service answers.");
        return 0;
    }
}
