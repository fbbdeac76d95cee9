using System.CommandLine;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>The options and the confirmation of a command that can affect users' access.</summary>
internal static class ImpactOptions
{
    /// <summary>Shows the impact only.</summary>
    public static Option<bool> DryRun { get; } = new("--dry-run") { Description = "Show the impact on users, and change nothing." };

    /// <summary>Overrides the refusal.</summary>
    public static Option<bool> Force { get; } = new("--force") { Description = ForceRequest.Meaning };

    /// <summary>Adds these options, and <c>--yes</c>.</summary>
    public static Command WithImpactOptions(this Command command)
    {
        Array.ForEach<Option>([DryRun, Force, Confirmation.Yes], command.Options.Add);
        return command;
    }

    /// <summary>The request's field. It is absent unless it is set, because earlier versions do not know it.</summary>
    public static bool? IsForced(ParseResult arguments) => arguments.GetValue(Force) ? true : null;

    /// <summary>The v1 parameters.</summary>
    public static (string Name, object? Value)[] ToParameters(ParseResult arguments) =>
        [("dryRun", arguments.GetValue(DryRun) ? true : null), ("force", IsForced(arguments))];

    /// <summary>In a terminal, shows the impact of a change and asks whether to go on.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="preview">Runs the operation as a dry run.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <param name="question">What to ask even if nobody is affected; <c>null</c> not to ask then.</param>
    /// <exception cref="OperatorException">The answer is not yes.</exception>
    public static async Task ConfirmAsync(
        ParseResult arguments,
        Func<Task<AccessImpact?>> preview,
        CancellationToken cancellationToken,
        string? question = null
    )
    {
        if (arguments.GetValue(DryRun) || arguments.GetValue(LocalNode.Json) || !Confirmation.ShouldAsk(arguments))
        {
            return;
        }

        AccessImpact? impact;
        try
        {
            impact = await preview();
        }
        catch (OperatorException error) when (error.Error == ApiError.NotFound)
        {
            // The node may predate v2. If something else is missing, the change itself fails.
            impact = null;
        }

        bool isRefused = impact is { LocksOutEveryone: true } && !arguments.GetValue(Force);
        if (!isRefused && (impact is not null || question is not null))
        {
            await Confirmation.AskAsync($"{ImpactText.Describe(impact)}\n{question ?? "Continue?"}".TrimStart(), cancellationToken);
        }
    }
}
