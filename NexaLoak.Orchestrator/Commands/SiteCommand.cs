using System.CommandLine;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;
using NexaLoak.Orchestrator.Features.Subscriptions.Site;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak site</c>: the process of the node's TLS site.</summary>
internal static class SiteCommand
{
    private static readonly Argument<string> Settings = new("FILE") { Description = "The settings that the node has written." };

    public static Command Build()
    {
        var command = new Command("site", "Serve the node's TLS site. Only the node starts this.") { Settings };
        command.Hidden = true;
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        try
        {
            var settings = SiteSettings.Parse(await File.ReadAllTextAsync(arguments.GetRequiredValue(Settings), cancellationToken));
            await using WebApplication app = SiteServer.Build(settings, logging =>
                NodeLogging.Configure(logging, LogFormat.Text, LogLevel.Warning)
            );
            using IDisposable trimmer = MemoryTrimmer.Start();
            await app.StartAsync(cancellationToken);
            await app.WaitForShutdownAsync(cancellationToken);
            return 0;
        }
        catch (Exception error)
            when (error is IOException or SocketException or UnauthorizedAccessException or JsonException or CryptographicException)
        {
            throw new OperatorException(
                $"{error.Message.TrimEnd('.')}. Check the domain's certificate, and \"nexaloak\": {{ \"site\": … }} in the VPN config.",
                error
            );
        }
    }
}
