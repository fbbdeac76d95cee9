using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak traffic</c>: how much passes through the fleet.</summary>
internal static class TrafficCommand
{
    public static Command Build()
    {
        var command = new Command("traffic", "Show traffic, online users, crashes and bans. The totals cover the last 30 days.")
        {
            LocalNode.Config,
            LocalNode.Json,
        };
        command.WithExamples("nexaloak traffic");
        command.SetQuery("traffic");
        return command;
    }
}
