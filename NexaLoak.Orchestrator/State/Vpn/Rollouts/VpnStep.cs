using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

/// <summary>One server's part in a rollout.</summary>
/// <param name="Phase">How far it is.</param>
/// <param name="SinceUnixMs">When that phase began.</param>
internal sealed record VpnStep(VpnStepPhase Phase, long SinceUnixMs)
{
    /// <summary>The most checks in a baseline.</summary>
    public const int MaxChecks = 64;

    /// <summary>The checks that passed before the change. They are replicated, so that they survive a restart of the node.</summary>
    public IReadOnlyList<string> Baseline { get; init; } = [];

    /// <summary>Why the step did not pass.</summary>
    public string Cause { get; init; } = "";

    /// <summary>Whether the fleet considered its VPN service up when it was selected.</summary>
    public bool WasServing { get; init; }

    /// <summary>Whether it served nobody before the change and, once it has passed, serves users again.</summary>
    public bool IsRepair { get; init; }

    /// <summary>Whether it served before the change, as far as the fleet and its own checks show.</summary>
    public bool ServedBefore => WasServing && !IsRepair;

    /// <summary>Whether the rollout waits for it.</summary>
    public bool IsOpen => Phase is VpnStepPhase.Selected or VpnStepPhase.Testing;

    /// <summary>The snapshot record.</summary>
    public VpnStepRecord ToRecord(string server) =>
        new()
        {
            Server = server,
            Phase = Phase,
            SinceUnixMs = SinceUnixMs,
            Baseline = { Baseline },
            Cause = Cause,
            WasServing = WasServing,
            IsRepair = IsRepair,
        };

    /// <summary>The inverse of <see cref="ToRecord"/>.</summary>
    public static VpnStep From(VpnStepRecord record) =>
        new(record.Phase, record.SinceUnixMs)
        {
            Baseline = record.Baseline.ToArray(),
            Cause = record.Cause,
            WasServing = record.WasServing,
            IsRepair = record.IsRepair,
        };
}
