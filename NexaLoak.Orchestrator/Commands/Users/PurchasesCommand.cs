using System.CommandLine;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Commands.Users;

/// <summary><c>nexaloak users purchases</c> and <c>nexaloak users undo</c>.</summary>
internal static class PurchasesCommand
{
    public static Command BuildList(Argument<string> name) =>
        Verbs
            .Create("purchases", "Show a user's balance and last purchases.", name)
            .Calls(() => UserOperations.Get, arguments => new NameRequest(arguments.GetRequiredValue(name)), AccountText.Purchases)
            .WithExamples("nexaloak users purchases alice");

    public static Command BuildUndo(Argument<string> name)
    {
        Command undo = Verbs.Create(
            "undo",
            "Take back a user's latest purchase. The usage since then stays.",
            name,
            OperationCalls.DryRun,
            Confirmation.Yes
        );
        undo.SetAction(
            (arguments, cancellation) =>
                LocalNode.AskAsync(arguments, node => UndoAsync(node, arguments.GetRequiredValue(name), arguments, cancellation))
        );
        return undo.WithExamples("nexaloak users undo alice --dry-run");
    }

    private static async Task<string> UndoAsync(OperatorClient node, string name, ParseResult arguments, CancellationToken cancellation)
    {
        UserResponse user = await node.CallAsync(UserOperations.Get, new NameRequest(name), cancellation);
        PurchaseResponse? latest = user.Purchases is [var first, ..] ? first : null;
        bool isDryRun = arguments.GetValue(OperationCalls.DryRun);
        if (!isDryRun && !node.WantsJson && Confirmation.ShouldAsk(arguments))
        {
            await Confirmation.AskAsync($"{await SendAsync(isPreview: true)}\nContinue?", cancellation);
        }

        return await SendAsync(isDryRun);

        // The node refuses the request unless this purchase exists, and is still the latest.
        async Task<string> SendAsync(bool isPreview) =>
            node.Render(
                UserOperations.UndoPurchase,
                await node.CallAsync(UserOperations.UndoPurchase, new UndoPurchaseRequest(name, latest?.Id ?? 0), cancellation, isPreview),
                undone => AccountText.Undone(latest!, undone, isPreview)
            );
    }
}
