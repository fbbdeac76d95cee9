using System.CommandLine;
using System.Globalization;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Probe;
using NexaLoak.Orchestrator.Protos;
using Command = System.CommandLine.Command;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak bans probes run</c>: tries the fleet's servers from inside a country.</summary>
internal static class ProbeCommand
{
    private const int LongestMinutes = 1_440;
    private const double Jitter = 0.2;

    private static readonly Argument<string> Token = new("TOKEN")
    {
        Description = "The output of 'nexaloak bans probes add NAME' on a voter; - for standard input.",
    };

    private static readonly Option<int> Every = new("--every")
    {
        Description = "Minutes between rounds, with 20% jitter. After a change, rounds follow sooner.",
        HelpName = "MINUTES",
        DefaultValueFactory = _ => 4,
    };
    private static readonly Option<bool> Once = new("--once")
    {
        Description = "Run one round. Exit with 1 if no server accepted the report.",
    };

    public static Command Build()
    {
        Every.Validators.Add(static result => CheckedOption.Require(
            result, typed => int.TryParse(typed, NumberStyles.None, CultureInfo.InvariantCulture, out int minutes) && minutes is >= 1 and <= LongestMinutes,
            $"is not a number from 1 to {LongestMinutes}."));
        var command = new Command("run", "Test the servers from this network, and report blocking. It opens no port and stores nothing.")
        {
            Token,
            Every,
            Once,
        };
        command.WithExamples("nexaloak bans probes run - --once < token.txt");
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        string text = arguments.GetRequiredValue(Token);
        if (!ProbeToken.TryParse(text == "-" ? await Console.In.ReadToEndAsync(cancellationToken) : text, out ProbeToken? token))
        {
            throw new OperatorException(
                "The token is damaged. Copy all of it, starting with nexaloak-probe1-, or create a new one with 'nexaloak bans "
                    + "probe NAME'."
            );
        }

        using var stop = new StopSignal();
        TextWriter output = arguments.InvocationConfiguration.Output;
        var every = TimeSpan.FromMinutes(arguments.GetValue(Every));
        var agent = new ProbeAgent(token, every, output);
        var pace = new ProbePace(every);
        try
        {
            while (true)
            {
                (IReadOnlyList<ReachSight> sights, bool isTold) = await agent.TryAllAsync(stop.Token);
                output.WriteLine(
                    isTold ? "Reported to the fleet."
                        : sights.Any(sight => sight.Reach == ReachClass.Ok)
                        ? "Servers answer, but none accepted the report. The token may be revoked, or the fleet has no leader."
                        : "No server accepted the report. If other foreign sites open and the clock is right, all servers may be blocked."
                );
                if (arguments.GetValue(Once))
                {
                    return isTold ? 0 : 1;
                }

                // A regular step would show on the line.
                await Task.Delay(pace.After(sights) * (1 - Jitter + (2 * Jitter * Random.Shared.NextDouble())), stop.Token);
            }
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            return 0;
        }
    }
}
