using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Edge;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak node edge</c>: the edge proxy's connections.</summary>
internal static class EdgeCommand
{
    public static Command Build()
    {
        var command = new Command("edge", "Show this server's edge proxy connections to each backend.")
        {
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak node edge");
        command.Calls(() => EdgeOperations.ListBackends, _ => new PageRequest());
        return command;
    }
}
