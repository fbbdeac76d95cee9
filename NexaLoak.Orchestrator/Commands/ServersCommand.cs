using System.CommandLine;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.ControlChannel.Voter;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak servers</c>: shows the fleet's servers, and groups the commands that change them.</summary>
internal static class ServersCommand
{
    private const int MaxServers = 1_000;

    public static Command Build() =>
        new Command("servers", "List, edit, drain, remove or provision servers; show logs and traffic. 'nexaloak up' adds your own.")
        {
            Verbs
                .Create("list", "List the servers, with their addresses, states and roles.")
                .Calls(() => StatusOperations.ListServers, _ => new PageRequest(MaxServers), page => Describe(page.Items))
                .WithExamples("nexaloak servers list"),
            Verbs
                .Create("show", "Show one server.", NameArguments.Server)
                .Calls(() => StatusOperations.GetServer, NameArguments.ReadServer, server => Describe([server]))
                .WithExamples("nexaloak servers show n4"),
            Verbs
                .Create("logs", "Show the last lines of any server's log.", NameArguments.Server)
                .Calls(() => LogOperations.Get, NameArguments.ReadServer)
                .WithExamples("nexaloak servers logs n4"),
            Verbs
                .Create("traffic", "Show traffic, online users, crashes and bans. The totals cover the last 30 days.")
                .Calls(() => TrafficOperations.Get, _ => new EmptyRequest())
                .WithExamples("nexaloak servers traffic"),
            ServerEditCommand.Build(),
            SpeedCommand.Build(),
            LeaveCommands.BuildDrain(),
            LeaveCommands.BuildUndrain(),
            LeaveCommands.BuildRemove(),
            RentCommands.BuildProvision(),
            RentCommands.BuildReplace(),
            RentCommands.BuildScale(),
            JoinTokenCommand.Build(),
            AdmitCommand.Build(),
            SnapshotCommand.BuildConfirm(),
            RejoinCommand.Build(),
            AddressCommand.Build(),
            EntryCommand.Build(),
            RelayCommand.Build(),
        }.WithExamples("nexaloak servers list", "nexaloak servers remove n4 --dry-run");

    private static string Describe(IEnumerable<ServerResponse> servers) =>
        TextTable.Of([
            ["server", "address", "state", "published", "role", "country", "users", "title", "why"],
            .. servers.Select(Row),
        ]);

    private static string[] Row(ServerResponse one) =>
        [
            one.Name,
            $"{one.Address}",
            one.State,
            one.Published ? "yes" : "no",
            $"{one.Role}",
            $"{one.Country}",
            $"{one.ConnectedUsers}",
            $"{one.Title}",
            $"{one.Reason}",
        ];
}
