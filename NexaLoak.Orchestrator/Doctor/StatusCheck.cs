using NexaLoak.Orchestrator.Api;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>Shows the running node's diagnosis, in place of the checks of what that node sees itself.</summary>
internal sealed class StatusCheck(NodeStatus status) : IDoctorCheck
{
    /// <inheritdoc/>
    public string Name => "status";

    /// <inheritdoc/>
    public Task<Finding> LookAsync(Patient patient, CancellationToken cancellationToken) =>
        Task.FromResult(
            Finding.Combine([
                .. from one in status.Problems ?? []
                where one is { AbsorbedBy: null, IsAdvice: false }
                select new Finding(
                    one.Level == "needs-you" ? FindingState.Wrong : FindingState.Hint,
                    $"{one.Headline}. {one.Doing} {one.You}"
                ),
                .. status.Vpn?.Warning is { } warning ? [Finding.Hint(warning)] : (Finding[])[],
            ]) ?? Finding.Ok($"{status.Verdict?.Headline}.")
        );
}
