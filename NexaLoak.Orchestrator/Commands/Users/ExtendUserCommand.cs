using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Commands.Users;

/// <summary><c>nexaloak users extend</c>.</summary>
internal static class ExtendUserCommand
{
    private static readonly Option<bool> Renew = new("--renew")
    {
        Description = "Start a new period, with the account's plan or last term unless you give a time. A size is the new quota.",
    };

    private static readonly Option<bool> TopUp = new("--top-up")
    {
        Description = "Add the data to the present period only. The quota stays as it is. -10GB takes such data back.",
    };

    /// <summary>The plan of a renewal.</summary>
    public static readonly Option<string?> Plan = new("--plan") { Description = "Renew with this plan.", HelpName = "NAME" };

    /// <summary>The options that make an extension a purchase. A command that has them also needs <see cref="CheckKind"/>.</summary>
    public static Option[] Kinds => [Renew, Plan, TopUp];

    public static Command Build(Argument<string> name)
    {
        var amount = new Argument<string[]>("AMOUNT")
        {
            Description = "Time, data or both: 30d, 10GB, or 30d 10GB. An expired user counts from now. -3d takes time back.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        amount.Validators.Add(result =>
        {
            string typed = string.Join(' ', result.Tokens.Select(token => token.Value));
            if (result.Tokens.Count > 0 && TypedExtension.Read(typed) is null)
            {
                result.AddError($"'{typed}' {TypedExtension.Problem}");
            }
        });
        var extend = new Command("extend", "Renew or top up an account, or add time or data to it.")
        {
            name,
            amount,
            Renew,
            Plan,
            TopUp,
            ImpactOptions.DryRun,
            LocalNode.Config,
            LocalNode.Json,
        };
        extend.Validators.Add(result => CheckKind(result, hasAmount: result.GetResult(amount) is { Tokens.Count: > 0 }));
        extend.SetAction(
            (arguments, cancellation) =>
            {
                var request = new ExtendUserRequest(arguments.GetRequiredValue(name))
                {
                    By = string.Join(' ', arguments.GetValue(amount) ?? []).NullIfEmpty(),
                    Plan = arguments.GetValue(Plan),
                    Kind = ReadKind(arguments),
                };
                return LocalNode.AskAsync(arguments, node =>
                    SendAsync(node, request, arguments.GetValue(ImpactOptions.DryRun), cancellation)
                );
            }
        );
        return extend.WithExamples(
            "nexaloak users extend alice 30d",
            "nexaloak users extend alice --renew",
            "nexaloak users extend alice --plan yearly",
            "nexaloak users extend alice 10GB --top-up"
        );
    }

    /// <summary>Refuses options that contradict each other, or that lack an amount.</summary>
    public static void CheckKind(CommandResult result, bool hasAmount)
    {
        bool hasPlan = result.GetResult(Plan) is not null;
        bool renews = hasPlan || result.GetValue(Renew);
        if (renews && result.GetValue(TopUp))
        {
            result.AddError("Give either --renew or --top-up. To do both, renew first.");
        }
        else if (hasPlan && hasAmount)
        {
            result.AddError("A plan has its own time and data. Give either --plan or an amount.");
        }
        else if (!renews && !hasAmount)
        {
            result.AddError("Give an amount such as 30d or 10GB, or --renew to repeat the account's plan or last term.");
        }
    }

    /// <summary>The kind in a request; <c>null</c> for a plain extension.</summary>
    public static string? ReadKind(ParseResult arguments) =>
        arguments.GetValue(Renew) || arguments.GetValue(Plan) is not null ? ExtendUserRequest.Renewal
        : arguments.GetValue(TopUp) ? ExtendUserRequest.TopUp
        : null;

    private static async Task<string> SendAsync(
        OperatorClient node,
        ExtendUserRequest request,
        bool isDryRun,
        CancellationToken cancellation
    )
    {
        // Scripts read the JSON of v1, but an older node would ignore the kind and the dry run there.
        if (request.Kind is null && !isDryRun)
        {
            return await node.PostAsync(V1Url.Of("users/extend", ("name", request.Name), ("by", request.By)), "", cancellation);
        }

        UserResponse user = await node.CallAsync(UserOperations.Extend, request, cancellation, isDryRun);
        return node.WantsJson
            ? JsonSerializer.Serialize(user, OperationMessages.ForClient(UserOperations.Extend.ResponseType!))
            : (isDryRun ? "Nothing was changed. The result would be:\n" : "")
                + UserAdministrationText.Extended(user, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
    }
}
