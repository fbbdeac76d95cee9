using System.CommandLine;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Membership.Leaving;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak servers drain</c>, <c>undrain</c> and <c>remove</c>: servers take leave, for a while or for good.</summary>
internal static class LeaveCommands
{
    private static readonly Option<bool> Seized = new("--seized")
    {
        Description = "Treat the server as compromised: lock it out at once, and list the secrets to rotate.",
    };

    private static readonly Option<int?> Wait = CheckedOption.Wait(
        "Seconds between removal from DNS and removal from the fleet. The default is 600. A crashed server is removed at once."
    );

    public static Command BuildDrain() =>
        Verbs.Create("drain", "Remove a server from DNS; connected users may stay.", NameArguments.Server, OperationCalls.DryRun)
            .Calls(() => LeavingOperations.Drain, NameArguments.ReadServer)
            .WithExamples("nexaloak servers drain n4");

    public static Command BuildUndrain() =>
        Verbs.Create("undrain", "Publish a drained server in DNS again, and cancel its pending removal.", NameArguments.Server)
            .Calls(() => LeavingOperations.Undrain, NameArguments.ReadServer)
            .WithExamples("nexaloak servers undrain n4");

    public static Command BuildRemove()
    {
        Symbol[] symbols = [NameArguments.Server, Seized, Wait, AuthorityOption.Option, OperationCalls.DryRun, Confirmation.Yes];
        Command command = Verbs.Create("remove", "Drain a server, then remove it from the fleet permanently.", symbols);
        command.SetAction(RemoveAsync);
        return command.WithExamples("nexaloak servers remove n4", "nexaloak servers remove n4 --seized");
    }

    private static async Task<int> RemoveAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string name = arguments.GetRequiredValue(NameArguments.Server);
        string? seized = arguments.GetValue(Seized) ? name : null;
        using OperatorClient node = LocalNode.Connect(arguments, distrusted: seized);
        var request = new ServerRemovalRequest(name, arguments.GetValue(Seized), arguments.GetValue(Wait));
        bool isDryRun = arguments.GetValue(OperationCalls.DryRun);
        if (seized is not null && !isDryRun && await IsGoneAsync(node, request, cancellationToken) && LocalNode.Forget(arguments, seized))
        {
            arguments.InvocationConfiguration.Error.WriteLine($"{name} has left the fleet, and this machine has forgotten it.");
            return 0;
        }

        await node.ConfirmAsync(LeavingOperations.Remove, request, arguments, cancellationToken);

        // The signature alone locks the server out, so no preview has it.
        if (seized is not null && !isDryRun)
        {
            request = request with { Signature = await SeizureSigner.TrySignAsync(arguments, node, seized, cancellationToken) };
        }

        string result = await node.RenderAsync(LeavingOperations.Remove, request, cancellationToken, isDryRun);
        arguments.InvocationConfiguration.Output.WriteLine(result);
        LocalNode.Forget(arguments, isDryRun ? null : seized);
        return 0;
    }

    // It may have been removed in the dashboard, or from another machine.
    private static async Task<bool> IsGoneAsync(OperatorClient node, ServerRemovalRequest request, CancellationToken cancellationToken)
    {
        try
        {
            await node.CallAsync(LeavingOperations.Remove, request, cancellationToken, isDryRun: true);
            return false;
        }
        catch (OperatorException error)
        {
            // The removal itself reports any other error. The status would not tell: an exit node answers 404 too.
            return error.Message.StartsWith($"The fleet has no server {request.Name}.", StringComparison.Ordinal);
        }
    }
}
