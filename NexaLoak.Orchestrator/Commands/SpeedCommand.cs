using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Monitoring.Speed;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak servers speed-test</c>: how fast users are at a server.</summary>
internal static class SpeedCommand
{
    private static readonly Argument<string?> Server = new("SERVER")
    {
        Description = "The server to test. Without it, show the latest results.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Option<string?> Url = new("--url")
    {
        Description = "A large file to download through the server. The default is Cloudflare's speed test.",
        HelpName = "URL",
    };

    public static Command Build()
    {
        var command = new Command("speed-test", "Test the speed through a server. This node connects as a VPN user for a few seconds.")
        {
            Server,
            Url,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak servers speed-test n4");
        command.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => arguments.GetValue(Server) is { } server
            ? node.RenderAsync(SpeedOperations.Run, new SpeedTestRequest(server, arguments.GetValue(Url)), cancellation)
            : node.RenderAsync(SpeedOperations.List, new PageRequest(), cancellation)));
        return command;
    }
}
