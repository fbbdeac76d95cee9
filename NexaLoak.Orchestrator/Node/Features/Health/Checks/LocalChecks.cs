using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>All checks of a server that runs its own engine. Not thread-safe.</summary>
internal sealed class LocalChecks(
    EndToEndCheck inbounds,
    EngineWatchdog watchdog,
    RunningConfiguration configuration,
    CheckClient client,
    EngineLoad load
)
{
    private readonly AppliedUsersCheck _users = new();

    /// <summary>Runs them once. The results are ordered so that a cause precedes its effects.</summary>
    /// <returns><c>null</c> while the checks pause.</returns>
    public async Task<CheckRound?> RunAsync(FleetUsers users, TimeSpan sampling, CancellationToken cancellationToken)
    {
        CheckResult? applied = CheckUsers(users);
        CheckRound round = await inbounds.RunRoundAsync(sampling, cancellationToken);

        // The later stages are reached only if the engine answers in time, so overload does not hide them.
        bool isLate =
            round.Results.Any(result => result is { Stage: CheckStage.Handshake or CheckStage.Authentication, IsAdvisory: false })
            && await load.MeasureAsync(cancellationToken);
        return client.IsPaused
            ? null
            : round with
            {
                IsInconclusive = round.IsInconclusive || isLate,
                Results = [.. ((CheckResult?[])[watchdog.Result, applied]).OfType<CheckResult>(), .. round.Results],
            };
    }

    private CheckResult? CheckUsers(FleetUsers users)
    {
        try
        {
            return configuration.Read() is var (root, applied) ? _users.Run(users, root, applied, load.UpdatedUsers) : null;
        }
        catch (OperatorException error)
        {
            return new CheckResult("", CheckResult.Users, CheckStage.Unchecked, error.Message);
        }
    }
}
