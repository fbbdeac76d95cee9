using System.CommandLine;
using System.CommandLine.Parsing;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak servers relays</c>: servers that are reached through others.</summary>
internal static class RelayCommand
{
    private static readonly Argument<string?> Server = new("SERVER")
    {
        Description = "The server's name. The default is this server.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Argument<string?> Address = new("ADDRESS")
    {
        Description = "IPv4 address of the preferred relay.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Argument<string> Hidden = NameArguments.Server;
    private static readonly Argument<string> Own = new("ADDRESS") { Description = "The server's public IPv4 address." };
    private static readonly Option<int[]> Ports = CheckedOption.Ports(
        "--port",
        "An additional port to forward to this server, for TCP and UDP."
    );
    private static readonly Option<int[]> Without = CheckedOption.Ports("--without-port", "A port to stop forwarding.");

    public static Command Build()
    {
        Address.Validators.Add(RequireAddress);
        Own.Validators.Add(RequireAddress);
        var serve = new Command("enable", "Use a server as a relay for servers that are blocked or behind NAT.")
        {
            Server,
            OperationCalls.DryRun,
            LocalNode.Config,
            LocalNode.Json,
        };
        serve.WithExamples("nexaloak servers relays enable n2");
        serve.Calls(() => RelayOperations.EnableServer, arguments => new RelayServerRequest(arguments.GetValue(Server)));
        var stop = new Command("disable", "Stop using a server as a relay.") { Server, OperationCalls.DryRun, LocalNode.Config, LocalNode.Json };
        stop.WithExamples("nexaloak servers relays disable n2");
        stop.Calls(() => RelayOperations.DisableServer, arguments => new RelayServerRequest(arguments.GetValue(Server)));
        var connect = new Command("connect", "Mark this server as behind NAT, and route its users through relays.")
        {
            Address,
            Ports,
            Without,
            LocalNode.Config,
            LocalNode.Json,
        };
        connect.WithExamples("nexaloak servers relays connect", "nexaloak servers relays connect 203.0.113.7 --port 22");
        connect.Calls(
            () => NatOperations.RequestRelays,
            arguments => new V1RelayWishQuery(arguments.GetValue(Address), arguments.GetValue(Ports), arguments.GetValue(Without)));
        var disconnect = new Command("disconnect", "Mark a server as no longer behind NAT. Run it on a voter.")
        {
            Hidden,
            Own,
            OperationCalls.DryRun,
            LocalNode.Config,
            LocalNode.Json,
        };
        disconnect.WithExamples("nexaloak servers relays disconnect n4 203.0.113.9");
        disconnect.Calls(
            () => RelayOperations.SetPublicAddress,
            arguments => new V1RelayDisconnectQuery(arguments.GetRequiredValue(Hidden), arguments.GetRequiredValue(Own)));
        var command = new Command("relays", "Show or set relays for servers that are blocked or behind NAT.")
        {
            LocalNode.Config, LocalNode.Json, serve, stop, connect, disconnect,
            List("servers", "List the relay servers, like P2PRC's reverse_proxy_server.json.").WithExamples(
                "nexaloak servers relays servers"),
            List("mappings", "List the forwarded ports and their servers, like P2PRC's reverse_proxy_mapping.json.")
                .WithExamples("nexaloak servers relays mappings"),
            List("addresses", "List the address at which users reach each server, like P2PRC's address table.")
                .WithExamples("nexaloak servers relays addresses"),
        };
        command.WithExamples("nexaloak servers relays");
        command.Calls(() => RelayOperations.List, _ => new PageRequest());
        return command.WithDefaultVerb("nexaloak servers relays list", "List the relays, and the servers behind them.");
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
}
