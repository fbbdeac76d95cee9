using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>
/// Finds, for one leadership, the servers that report an outdated config, key or set of users. A server that keeps reporting new values
/// does not lag: in a busy fleet, no report matches the latest users. Not thread-safe.
/// </summary>
internal sealed class UpdateLag(TimeProvider time)
{
    /// <summary>How long a server may keep an outdated value. It covers the pause between two reports, and a change of its voter.</summary>
    public static readonly TimeSpan Limit = 2 * AppliedReporter.MinPause;

    // The lag faults of earlier versions begin like this too.
    private const string Prefix = "the node has not ";
    private const string UsersPart = "user change";

    private Dictionary<(string Server, string Part), Stall> _stalls = [];
    private Dictionary<string, AppliedState> _assumed = [];

    /// <summary>Whether a fault comes from this rule, and not from the server's own checks.</summary>
    public static bool IsLag(CheckFault? fault) =>
        fault is { Stage: CheckStage.Users } && fault.Detail.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The fault of each server that lags.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="earlier">The state a few seconds ago.</param>
    /// <param name="current">The servers that have received <paramref name="earlier"/>, as far as the leader can tell.</param>
    public IReadOnlyDictionary<string, CheckFault> Observe(FleetData fleet, FleetData earlier, IReadOnlySet<FleetNode> current)
    {
        _assumed = fleet
            .Nodes.Values.Where(node => fleet.ChecksOf(node.Name).Applied is null)
            .ToDictionary(node => node.Name, node => Assume(fleet, node.Name, current.Contains(node) ? earlier : null));
        Dictionary<(string Server, string Part), Stall> stalls = [];
        Dictionary<string, CheckFault> faults = [];
        FleetNode[] live = [.. fleet.Nodes.Values.Where(node => node.Health != NodeHealth.Crashed)];
        foreach (string server in live.Select(node => node.Name))
        {
            foreach ((string part, object reported) in OutdatedParts(fleet, server))
            {
                // A new leader takes over the verdicts of the last one.
                Stall? last = _stalls.GetValueOrDefault((server, part));
                Stall stall = reported.Equals(last?.Reported)
                    ? last
                    : new Stall(reported, time.GetTimestamp(), IsInherited: last is null && IsLag(fleet.ChecksOf(server).Fault));
                TimeSpan age = time.GetElapsedTime(stall.Since);
                bool isSlow = stall.IsSlow || (age < Limit && IsTestingSlowly(fleet, server));
                stalls[(server, part)] = stall with { IsSlow = isSlow };
                if (stall.IsInherited || age >= Limit + (isSlow ? ProgramTimeout.Max : TimeSpan.Zero))
                {
                    faults.TryAdd(server, new CheckFault(CheckStage.Users, $"{Prefix}confirmed the latest {part}"));
                }
            }
        }

        // If most servers lag, the leader's side is at fault, and outdated servers are better than none.
        _stalls = stalls;
        return 2 * faults.Count > live.Length ? [] : faults;
    }

    // The engine's test of a config shows no progress, and user changes wait for it.
    private bool IsTestingSlowly(FleetData fleet, string server) =>
        Overload.IsReported(fleet, server)
        && fleet.DocumentUses.GetValueOrDefault(server) is { Refusal: "" }
        && OutdatedParts(fleet, server).Any(outdated => outdated.Part != UsersPart);

    private IEnumerable<(string Part, object Reported)> OutdatedParts(FleetData fleet, string server)
    {
        // The rollout has its own timeout for the server that it is updating.
        if (fleet.VpnRollout.Steps.GetValueOrDefault(server) is { Phase: VpnStepPhase.Testing })
        {
            yield break;
        }

        ServerChecks checks = fleet.ChecksOf(server);
        (AppliedState applied, AppliedState wanted) = (checks.Applied ?? _assumed[server], AppliedState.WantedOn(fleet, server));
        if (fleet.DocumentUses.GetValueOrDefault(server) is { } use)
        {
            if (use.Version != fleet.DocumentOn(server).Version)
            {
                yield return ("VPN config", use.Version);
            }

            if (wanted.RealityKey.Length > 0 && applied.RealityKey != wanted.RealityKey)
            {
                yield return ("REALITY key", applied.RealityKey);
            }
        }

        if (applied.Users != wanted.Users && checks.Results.Any(result => result.Target == CheckResult.Users))
        {
            yield return (UsersPart, applied.Users);
        }
    }

    // No server reports before the upgrade is finished. Until then, it is credited with the last state that it has received.
    private AppliedState Assume(FleetData fleet, string server, FleetData? received) =>
        received is not null ? AppliedState.WantedOn(received, server)
        : _assumed.TryGetValue(server, out AppliedState? last) ? last
        : IsLag(fleet.ChecksOf(server).Fault) ? new AppliedState(0, "")
        : AppliedState.WantedOn(fleet, server);

    private sealed record Stall(object Reported, long Since, bool IsInherited, bool IsSlow = false);
}
