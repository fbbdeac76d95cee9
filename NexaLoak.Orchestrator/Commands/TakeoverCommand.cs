using System.CommandLine;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak node takeover</c>: makes the standby of a fleet of two its voter.</summary>
internal static class TakeoverCommand
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    public static Command Build()
    {
        var command = new Command("takeover", "Make the standby the voter, after the voter of a fleet of two was lost.")
        {
            Confirmation.Yes,
            LocalNode.Config,
        };
        command.SetAction(RunAsync);
        return command.WithExamples("nexaloak node takeover");
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellation)
    {
        using OperatorClient node = LocalNode.Connect(arguments);
        if (Confirmation.ShouldAsk(arguments))
        {
            TakeoverResponse plan = await node.CallAsync(TakeoverOperations.TakeOver, new(), cancellation, isDryRun: true);
            await Confirmation.AskAsync($"{plan.Warning} Let {plan.Voter} take over from {plan.FormerVoter}?", cancellation);
        }

        (string voter, string former, string warning) = await node.CallAsync(TakeoverOperations.TakeOver, new(), cancellation);
        if (
            await Polling.UntilAsync(() => FindObstacleAsync(node, cancellation), found => found is null, Timeout, cancellation) is
            { } obstacle
        )
        {
            throw new OperatorException($"{voter} does not lead yet. {obstacle} See 'journalctl -u nexaloak' there.");
        }

        arguments.InvocationConfiguration.Output.WriteLine(
            $"""
            {voter} has taken over, and is now the voter.
            {warning}
            If {former} returns, it becomes the standby by itself. If it is gone for good, run 'nexaloak servers remove {former}'.
            """
        );
        return 0;
    }

    // The node does not answer while it restarts.
    private static async Task<string?> FindObstacleAsync(OperatorClient node, CancellationToken cancellation)
    {
        try
        {
            FleetStatusResponse status = await node.CallAsync(StatusOperations.GetStatus, new(), cancellation);
            return status.Node is { Role: "leader", Ready: true } ? null : $"{status.Summary}.";
        }
        catch (OperatorException error)
        {
            return error.Message;
        }
    }
}
