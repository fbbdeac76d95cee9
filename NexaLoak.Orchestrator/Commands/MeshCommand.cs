using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Mesh;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak mesh</c>: a private network over all servers.</summary>
internal static class MeshCommand
{
    private static readonly Argument<string> From = new("FROM") { Description = "The source server." };
    private static readonly Argument<string> To = new("TO") { Description = "The destination server." };
    private static readonly Argument<string> Server = NameArguments.Server;
    private static readonly Argument<string> Cost = new("MS") { Description = "Milliseconds; -1 restores the server's own setting." };
    private static readonly Argument<string> Latency = new("MS") { Description = "Milliseconds; 'auto' restores the measured latency." };
    private static readonly Argument<string[]> Settings = new("NAME=VALUE")
    {
        Description = "A setting, such as PeerAliveTimeout=70. 'nexaloak mesh --json' lists all.",
        Arity = ArgumentArity.OneOrMore,
    };
    private static readonly Argument<string[]> Text = new("TEXT") { Description = "One line of text.", Arity = ArgumentArity.OneOrMore };

    public static Command Build()
    {
        var command = new Command("mesh", "Show or configure the WireGuard mesh between servers. The list shows latencies and routes.")
        {
            LocalNode.Config, LocalNode.Json,
            Verbs.Create("enable", "Enable the mesh: a private network between all servers.")
                .Calls(() => MeshOperations.Enable, _ => new EmptyRequest()).WithExamples("nexaloak mesh enable"),
            Verbs.Create("disable", "Disable the mesh.")
                .Calls(() => MeshOperations.Disable, _ => new EmptyRequest()).WithExamples("nexaloak mesh disable"),
            Ask("set", "Set how the mesh measures links and chooses routes.", [Settings], arguments =>
                    "mesh/settings?"
                    + string.Join('&', arguments.GetRequiredValue(Settings).Select(setting => $"set={Uri.EscapeDataString(setting)}"))
                )
                .WithExamples("nexaloak mesh set PeerAliveTimeout=70"),
            Ask(
                    "path",
                    "Show the route from one server to another.",
                    [From, To],
                    arguments => $"mesh/path?from={Name(arguments, From)}&to={Name(arguments, To)}",
                    isQuestion: true
                )
                .WithExamples("nexaloak mesh path n1 n3"),
            Ask("cost", "Set the latency that a route must save to pass through a server.", [Server, Cost], arguments =>
                    $"mesh/cost?server={Name(arguments, Server)}&ms={Name(arguments, Cost)}"
                )
                .WithExamples("nexaloak mesh cost n2 10000"),
            Ask(
                    "latency",
                    "Set a link's latency, overriding the measured value. 'any' matches all servers.",
                    [From, To, Latency],
                    arguments => $"mesh/latency?from={Name(arguments, From)}&to={Name(arguments, To)}&ms={Name(arguments, Latency)}"
                )
                .WithExamples("nexaloak mesh latency n1 n3 40", "nexaloak mesh latency n1 n3 auto"),
            Ask("send", "Send a message to all other servers through the mesh.", [Text], arguments =>
                    $"mesh/messages?text={Uri.EscapeDataString(string.Join(' ', arguments.GetRequiredValue(Text)))}"
                )
                .WithExamples("nexaloak mesh send hello"),
            Ask("messages", "Show the messages that this server has received.", [], _ => "mesh/messages", isQuestion: true)
                .WithExamples("nexaloak mesh messages"),
            MeshGuestsCommand.Build(),
            MeshGenCfgCommand.Build(),
            MeshSolveCommand.Build(),
            Give(
                    "table",
                    "Set the routing table of a mesh in static mode.",
                    "An EtherGuard NextHopTable, or the output of 'nexaloak mesh solve --json'; - for standard input."
                )
                .WithExamples("nexaloak mesh table routes.json"),
            Give(
                    "manage",
                    "Set the passwords of EtherGuard's manage API.",
                    "An EtherGuard super node config, or only its Passwords; - for standard input. An empty file disables the API."
                )
                .WithExamples("nexaloak mesh manage Node_super.yaml"),
        };
        command.WithExamples("nexaloak mesh");
        command.SetQuery("mesh");
        return command.WithDefaultVerb("nexaloak mesh show", "Show the latencies and routes.");
    }

    private static Command Ask(string name, string description, Argument[] arguments, Func<ParseResult, string> path, bool isQuestion = false)
    {
        var command = new Command(name, description) { LocalNode.Config, LocalNode.Json };
        Array.ForEach(arguments, command.Arguments.Add);
        command.SetAction((parsed, cancellation) => LocalNode.AskAsync(parsed, node => isQuestion ? node.GetAsync(path(parsed), cancellation) : node.PostAsync(path(parsed), "", cancellation)));
        return command;
    }

    private static Command Give(string name, string description, string what)
    {
        var file = new Argument<string>("FILE") { Description = what };
        var command = new Command(name, description) { file, LocalNode.Config, LocalNode.Json };
        command.SetAction(async (arguments, cancellation) =>
        {
            string text = await TextInput.ReadAsync(arguments.GetValue(file), "the file's content", cancellation);
            return await LocalNode.AskAsync(arguments, node => node.PostAsync($"mesh/{name}", text, cancellation));
        });
        return command;
    }

    private static string Name(ParseResult arguments, Argument<string> argument) => Uri.EscapeDataString(arguments.GetRequiredValue(argument));
}
