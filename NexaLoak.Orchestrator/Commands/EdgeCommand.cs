using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak edge</c>: what passes through a front door.</summary>
internal static class EdgeCommand
{
    public static Command Build()
    {
        var command = new Command("edge", "Show this server's edge proxy connections to each backend.")
        {
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak edge");
        command.SetQuery("edge");
        return command;
    }
}
