using System.CommandLine;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak drain</c>, <c>undrain</c> and <c>remove</c>: servers take leave, for a while or for good.</summary>
internal static class LeaveCommands
{
    private static readonly Argument<string> Name = new("NAME") { Description = "The server's name, as in 'nexaloak status'." };

    private static readonly Option<bool> Seized = new("--seized")
    {
        Description = "Treat the server as compromised: lock it out at once, and list the secrets to rotate.",
    };

    private static readonly Option<int?> Wait = CheckedOption.Wait(
        "Seconds between removal from DNS and removal from the fleet. The default is 600. A crashed server is removed at once."
    );

    /// <summary>Takes a server out of the domain.</summary>
    public static Command BuildDrain() =>
        Build("drain", "Remove a server from DNS; connected users may stay.").WithExamples("nexaloak drain n4");

    /// <summary>Takes it back in.</summary>
    public static Command BuildUndrain() =>
        Build("undrain", "Publish a drained server in DNS again, and cancel its pending removal.").WithExamples("nexaloak undrain n4");

    /// <summary>Takes a server out of the fleet.</summary>
    public static Command BuildRemove()
    {
        Command command = Build("remove", "Drain a server, then remove it from the fleet permanently.");
        command.WithExamples("nexaloak remove n4", "nexaloak remove n4 --seized");
        command.Add(Seized);
        command.Add(Wait);
        command.Add(AuthorityOption.Option);
        return command;
    }

    private static Command Build(string verb, string description)
    {
        var command = new Command(verb, description) { Name, LocalNode.Config, LocalNode.Json };
        command.SetAction(async (arguments, cancellation) =>
        {
            string? seized = verb == "remove" && arguments.GetValue(Seized) ? arguments.GetRequiredValue(Name) : null;
            using OperatorClient node = LocalNode.Connect(arguments, distrusted: seized);
            string path = $"servers/{Uri.EscapeDataString(arguments.GetRequiredValue(Name))}/{verb}";
            string? signature = seized is null ? null : await SeizureSigner.TrySignAsync(arguments, node, seized, cancellation);
            string route = verb == "remove"
                ? V1Url.Of(
                    path, ("seized", arguments.GetValue(Seized)), ("waitSeconds", arguments.GetValue(Wait)), ("signature", signature))
                : path;
            await arguments.InvocationConfiguration.Output.WriteLineAsync(await node.PostAsync(route, "", cancellation));
            LocalNode.Forget(arguments, seized);
            return 0;
        });
        return command;
    }
}
