using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak relay</c>: servers that are reached through others.</summary>
internal static class RelayCommand
{
    private static readonly Argument<string?> Server = new("NAME")
    {
        Description = "The server's name. The default is this server.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Argument<string?> Address = new("ADDRESS")
    {
        Description = "IPv4 address of the preferred relay.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Argument<string> Hidden = new("NAME") { Description = "The server's name." };
    private static readonly Argument<string> Own = new("ADDRESS") { Description = "The server's public IPv4 address." };
    private static readonly Option<int[]> Ports = CheckedOption.Ports(
        "--port",
        "An additional port to forward to this server, for TCP and UDP."
    );
    private static readonly Option<int[]> Without = CheckedOption.Ports("--without-port", "A port to stop forwarding.");
    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Show what would happen, and change nothing." };

    public static Command Build()
    {
        Address.Validators.Add(RequireAddress);
        Own.Validators.Add(RequireAddress);
        var serve = new Command("serve", "Use a server as a relay for servers that are blocked or behind NAT.")
        {
            Server,
            DryRun,
            LocalNode.Config,
            LocalNode.Json,
        };
        serve.WithExamples("nexaloak relay serve n2");
        serve.SetPost(arguments => $"relays/serve{OfferOf(arguments)}");
        var stop = new Command("stop", "Stop using a server as a relay.") { Server, DryRun, LocalNode.Config, LocalNode.Json };
        stop.WithExamples("nexaloak relay stop n2");
        stop.SetPost(arguments => $"relays/stop{OfferOf(arguments)}");
        var connect = new Command("connect", "Mark this server as behind NAT, and route its users through relays.")
        {
            Address,
            Ports,
            Without,
            LocalNode.Config,
            LocalNode.Json,
        };
        connect.WithExamples("nexaloak relay connect", "nexaloak relay connect 203.0.113.7 --port 22");
        connect.SetPost(arguments =>
            $"relays/wish?through={arguments.GetValue(Address)}{ListOf(arguments, Ports, "port")}{ListOf(arguments, Without, "without")}");
        var disconnect = new Command("disconnect", "Mark a server as no longer behind NAT. Run it on a voter.")
        {
            Hidden,
            Own,
            DryRun,
            LocalNode.Config,
            LocalNode.Json,
        };
        disconnect.WithExamples("nexaloak relay disconnect n4 203.0.113.9");
        disconnect.SetPost(arguments =>
            V1Url.Of(
                "relays/disconnect", ("dryRun", arguments.GetValue(DryRun)),
                ("server", arguments.GetValue(Hidden)), ("address", arguments.GetValue(Own))));
        var command = new Command("relay", "Show or set relays for servers that are blocked or behind NAT.")
        {
            LocalNode.Config, LocalNode.Json, serve, stop, connect, disconnect,
            List("servers", "List the relay servers, like P2PRC's reverse_proxy_server.json.").WithExamples("nexaloak relay servers"),
            List("mappings", "List the forwarded ports and their servers, like P2PRC's reverse_proxy_mapping.json.")
                .WithExamples("nexaloak relay mappings"),
            List("addresses", "List the address at which users reach each server, like P2PRC's address table.")
                .WithExamples("nexaloak relay addresses"),
        };
        command.WithExamples("nexaloak relay");
        command.SetQuery("relays");
        return command;
    }

    private static Command List(string what, string description)
    {
        var list = new Command(what, description) { LocalNode.Config, LocalNode.Json };
        list.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => node.GetAsync($"relays/{what}", cancellation)));
        return list;
    }

    private static void RequireAddress(ArgumentResult result)
    {
        if (result.Tokens is [var token] && !FleetRules.IsAddress(token.Value))
        {
            result.AddError($"'{token.Value}' is not an IPv4 address, such as 203.0.113.7.");
        }
    }

    private static string ListOf(ParseResult arguments, Option<int[]> option, string name) =>
        string.Concat((arguments.GetValue(option) ?? []).Select(port => string.Create(CultureInfo.InvariantCulture, $"&{name}={port}")));

    private static string OfferOf(ParseResult arguments) =>
        $"?dryRun={(arguments.GetValue(DryRun) ? "true" : "false")}{(arguments.GetValue(Server) is { } server ? $"&server={Uri.EscapeDataString(server)}" : "")}";
}
