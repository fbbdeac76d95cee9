using System.CommandLine;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.ApiV1;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>Runs operations for commands. One with a v1 route is rendered by the node, which keeps its released text and JSON.</summary>
internal static class OperationCalls
{
    public static Option<bool> DryRun { get; } = new("--dry-run") { Description = "Show what would happen, and change nothing." };

    /// <summary>Returns the node's text. The request is the operation's, or the v1 route's own record if it has one.</summary>
    public static Task<string> RenderAsync(
        this OperatorClient node,
        ApiOperation operation,
        object request,
        CancellationToken cancellationToken,
        bool isDryRun = false
    ) => node.SendAsync(ApiV1Routes.Of(operation).CreateRequest(request, isDryRun), cancellationToken);

    /// <summary>In a terminal, shows a dry run and asks whether to go on, if the command offers <c>--yes</c>.</summary>
    /// <exception cref="OperatorException">The answer is not yes.</exception>
    public static async Task ConfirmAsync(
        this OperatorClient node,
        ApiOperation operation,
        object request,
        ParseResult arguments,
        CancellationToken cancellationToken
    )
    {
        bool asks = arguments.CommandResult.Command.Options.Contains(Confirmation.Yes) && Confirmation.ShouldAsk(arguments);
        if (asks && !arguments.GetValue(DryRun) && !node.WantsJson)
        {
            string preview = await node.RenderAsync(operation, request, cancellationToken, isDryRun: true);
            await Confirmation.AskAsync($"{preview}\nContinue?", cancellationToken);
        }
    }

    /// <summary>Connects, asks if necessary, and prints the node's text.</summary>
    public static async Task<int> PrintAsync(ApiOperation operation, object request, ParseResult arguments, CancellationToken cancellation)
    {
        using OperatorClient node = LocalNode.Connect(arguments);
        await node.ConfirmAsync(operation, request, arguments, cancellation);
        string text = await node.RenderAsync(operation, request, cancellation, arguments.GetValue(DryRun));
        arguments.InvocationConfiguration.Output.WriteLine(text);
        return 0;
    }

    /// <summary>Makes a command do that. Every process builds all commands, so the operation is created only when it runs.</summary>
    public static Command Calls(this Command command, Func<ApiOperation> operation, Func<ParseResult, object> request)
    {
        command.SetAction((arguments, cancellation) => PrintAsync(operation(), request(arguments), arguments, cancellation));
        return command;
    }

    /// <summary>Makes a command print the response of API v2, as JSON or as <paramref name="describe"/> renders it.</summary>
    public static Command Calls<TRequest, TResponse>(
        this Command command,
        Func<ApiOperation<TRequest, TResponse>> operation,
        Func<ParseResult, TRequest> request,
        Func<TResponse, string> describe
    )
        where TRequest : class
        where TResponse : class
    {
        command.SetAction(
            (arguments, cancellation) => LocalNode.AskAsync(arguments, node => CallAsync(node, request(arguments), cancellation))
        );
        return command;

        async Task<string> CallAsync(OperatorClient node, TRequest sent, CancellationToken cancellationToken)
        {
            TResponse response = await node.CallAsync(operation(), sent, cancellationToken);
            return node.Render(operation(), response, describe);
        }
    }

    /// <summary>A response of API v2, as JSON or as <paramref name="describe"/> renders it.</summary>
    public static string Render<TRequest, TResponse>(
        this OperatorClient node,
        ApiOperation<TRequest, TResponse> operation,
        TResponse response,
        Func<TResponse, string> describe
    )
        where TRequest : class
        where TResponse : class => node.WantsJson ? JsonSerializer.Serialize(response, operation.ResponseType!) : describe(response);
}
