using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>One round of a server's checks, and its comparison with an earlier round.</summary>
/// <param name="PortFailure">Why <c>vpn.port</c> accepts no connection; empty if it does.</param>
/// <param name="Requests">The results of the end-to-end check.</param>
internal sealed record CheckResults(string PortFailure, IReadOnlyList<EndToEndResult> Requests)
{
    /// <summary>The target of a check with a link that users hold.</summary>
    public const string HeldLink = "held link";

    private const string Port = "vpn.port";

    /// <summary>Whether a lack of CPU may have caused the failures.</summary>
    public bool IsInconclusive { get; init; }

    /// <summary>Whether the server serves nobody.</summary>
    public bool IsBroken =>
        PortFailure.Length > 0
        || AllFail(target => target.Contains("://", StringComparison.Ordinal))
        || (
            AllFail(target => target == CheckResult.Certificate)
            && Requests.Any(request => request is { Target: CheckResult.Certificate, IsAdvisory: false })
        );

    /// <summary>The checks that passed.</summary>
    public IEnumerable<string> Passed =>
        Requests
            .Where(request => !HasFailed(request))
            .Select(Key)
            .Prepend(Port)
            .Skip(PortFailure.Length > 0 ? 1 : 0)
            .Take(VpnStep.MaxChecks);

    /// <summary>The first check that passed before and fails now, or <c>null</c>. Held links name no cause, and come last.</summary>
    /// <param name="baseline">The value of <see cref="Passed"/> before the change.</param>
    public string? FindRegression(IReadOnlyList<string> baseline) =>
        PortFailure.Length > 0 && baseline.Contains(Port)
            ? PortFailure
            : Requests
                .Where(request => HasFailed(request) && (baseline.Contains(Key(request)) || IsTargetLost(request.Target, baseline)))
                .OrderBy(request => request.Target == HeldLink)
                .Select(request => request.Failure)
                .FirstOrDefault();

    private static bool HasFailed(EndToEndResult request) => request.Failure.Length > 0;

    private static string Key(EndToEndResult request) => FleetRules.ToText($"{request.Target} | {request.Inbound}");

    // Covers a change that also renames the inbounds.
    private bool IsTargetLost(string target, IReadOnlyList<string> baseline) =>
        baseline.Any(key => key.StartsWith($"{target} | ", StringComparison.Ordinal)) && AllFail(other => other == target);

    private bool AllFail(Func<string, bool> isTarget) =>
        Requests.Where(request => isTarget(request.Target)).ToList() is { Count: > 0 } results && results.TrueForAll(HasFailed);
}
