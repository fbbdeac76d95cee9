using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak node serve</c>: runs one node.</summary>
internal static class ServeCommand
{
    private static readonly Option<string> Config = new("--config")
    {
        Description = "The node's configuration file.",
        HelpName = "FILE",
        Required = true,
    };
    private static readonly Option<LogFormat> Logs = new("--log-format")
    {
        Description = "Format of the log lines.",
        DefaultValueFactory = _ => LogFormat.Text,
    };

    private static readonly Option<string> Level = new Option<string>("--log-level")
    {
        Description = "Set the lowest level that is logged. Overrides logLevel in the configuration; the default is info.",
    }.AcceptOnlyFromAmong(LogLevels.Names);

    public static Command Build()
    {
        var command = new Command("serve", "Run a node in the foreground, until SIGTERM or Ctrl-C.") { Config, Logs, Level };
        command.WithExamples("nexaloak node serve --config nexaloak.json");
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        NodeConfiguration node = NodeConfigurationReader.ReadAsWritten(arguments.GetRequiredValue(Config));
        RequireReadableCredentials(node);
        using IDisposable trimmer = MemoryTrimmer.Start();
        await NodeHost.RunAsync(node with { LogLevel = LogLevels.Find(arguments.GetValue(Level)) ?? node.LogLevel }, arguments.GetValue(Logs));
        return 0;
    }

    // The TLS code reports a file with the wrong owner like a damaged one, whose remedy is to replace it.
    private static void RequireReadableCredentials(NodeConfiguration node)
    {
        foreach (string file in ((string[])[node.Tls.Authority, node.Tls.Certificate, node.Tls.Key]).Where(File.Exists))
        {
            try
            {
                File.OpenHandle(file).Dispose();
            }
            catch (UnauthorizedAccessException error)
            {
                throw new OperatorException(
                    $"The user {Environment.UserName} cannot read {file}. {PackageLayout.AccessRemedy(node.File)}", error);
            }
        }
    }
}
