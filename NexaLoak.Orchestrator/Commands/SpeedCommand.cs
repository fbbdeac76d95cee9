using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak speed</c>: how fast users are at a server.</summary>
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
        var command = new Command("speed", "Run a speed test through a server. This node connects to it as a VPN user for a few seconds.")
        {
            Server,
            Url,
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak speed n4");
        command.SetAction((arguments, cancellation) => LocalNode.AskAsync(arguments, node => arguments.GetValue(Server) is { } server
            ? node.PostAsync(V1Url.Of($"servers/{Uri.EscapeDataString(server)}/speed", ("url", arguments.GetValue(Url))), "", cancellation)
            : node.GetAsync("speed", cancellation)));
        return command;
    }
}
