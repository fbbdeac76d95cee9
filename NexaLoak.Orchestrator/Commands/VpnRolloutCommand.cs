using System.CommandLine;
using System.Diagnostics;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak vpn rollout</c>: shows or ends the rollout of a VPN config, certificate or engine version.</summary>
internal static class VpnRolloutCommand
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromMinutes(1);

    private static readonly Option<bool> Wait = new("--wait")
    {
        Description =
            "Print the progress until the rollout ends. "
            + "Exit with 1 after a rollback, a cancel, a minute without a leader, or when a new name needs your action.",
    };

    public static Command Build()
    {
        var rollout = new Command("rollout", "Show the rollout of a new VPN config, certificate or engine version.")
        {
            Wait,
            LocalNode.Config,
            LocalNode.Json,
            BuildForce(),
            BuildCancel(),
        };
        rollout.WithExamples("nexaloak vpn rollout --wait");
        rollout.Validators.Add(result =>
        {
            if (result.GetValue(Wait) && result.GetValue(LocalNode.Json))
            {
                result.AddError("--wait prints text only. Leave out --json, and use the exit code.");
            }
        });
        rollout.SetAction(ShowAsync);
        return rollout;
    }

    private static Command BuildForce()
    {
        var force = new Command("force", "Apply the pending or rolled-back change on all servers at once, without checks.")
        {
            LocalNode.Config,
            LocalNode.Json,
            ImpactOptions.DryRun,
            Confirmation.Yes,
        };
        force.SetAction(ForceAsync);
        return force.WithExamples("nexaloak vpn rollout force --dry-run");
    }

    private static Command BuildCancel()
    {
        var cancel = new Command(
            "cancel",
            "Discard all pending changes, return all servers to the stable revision, and dismiss a rollback."
        )
        {
            LocalNode.Config,
            LocalNode.Json,
        };
        cancel.SetPost(_ => "vpn/rollout/cancel");
        return cancel.WithExamples("nexaloak vpn rollout cancel");
    }

    private static Task<int> ForceAsync(ParseResult arguments, CancellationToken cancellationToken) =>
        LocalNode.AskAsync(arguments, async node =>
        {
            await ImpactOptions.ConfirmAsync(
                arguments,
                async () =>
                    (await node.CallAsync(VpnRolloutOperations.Force, new EmptyRequest(), cancellationToken, isDryRun: true)).Impact,
                cancellationToken
            );
            return await node.PostAsync(V1Url.Of("vpn/rollout/force", ImpactOptions.ToParameters(arguments)), "", cancellationToken);
        });

    private static async Task<int> ShowAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        if (!arguments.GetValue(Wait))
        {
            return await LocalNode.AskAsync(arguments, node => node.GetAsync("vpn/rollout", cancellationToken));
        }

        using OperatorClient client = LocalNode.Connect(arguments);
        VpnRolloutResponse? pending = null;
        var sinceLeader = Stopwatch.StartNew();
        for (string last = ""; ; await Task.Delay(Interval, cancellationToken))
        {
            VpnRolloutResponse rollout = await client.CallAsync(VpnRolloutOperations.Get, new EmptyRequest(), cancellationToken);
            bool isOver = rollout is { Stale: false, Change: null };
            bool isUnchanged =
                isOver && rollout.RolledBack is null && pending?.StableRevision is { } stable && stable == rollout.StableRevision;

            // With a progress, the change was a new name that now needs the operator.
            string text =
                isUnchanged && rollout.Progress is null
                    ? $"The rollout of {pending!.Change} was cancelled."
                    : VpnRolloutText.Describe(rollout);
            bool hasSucceeded = isOver && !isUnchanged && rollout.RolledBack is null;
            if (hasSucceeded && pending is not null)
            {
                arguments.InvocationConfiguration.Output.WriteLine($"Rolled out {pending.Change}.");
            }

            if (text != last)
            {
                arguments.InvocationConfiguration.Output.WriteLine(last = text);
            }

            if (!rollout.Stale)
            {
                pending = rollout;
                sinceLeader.Restart();
            }

            if (isOver || sinceLeader.Elapsed > LeaderTimeout)
            {
                return hasSucceeded ? 0 : 1;
            }
        }
    }
}
