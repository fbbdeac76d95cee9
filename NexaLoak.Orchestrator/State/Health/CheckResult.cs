using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>The outcome of one check that a server ran on itself.</summary>
/// <param name="Inbound">The inbound; empty for a check of the whole server.</param>
/// <param name="Target">A URL, or the name of a check that needs none.</param>
/// <param name="Stage">The stage that failed.</param>
/// <param name="Detail">Why. It is the same in every round, because each change is replicated.</param>
internal sealed record CheckResult(string Inbound, string Target, CheckStage Stage = CheckStage.None, string Detail = "")
{
    /// <summary>The target of the check that the engine's process answers.</summary>
    public const string Engine = "engine";

    /// <summary>The target of the check that the engine has the fleet's users.</summary>
    public const string Users = "users";

    /// <summary>The target of the check of a certificate's name and validity period.</summary>
    public const string Certificate = "certificate";

    /// <summary>The target of the check of a certificate's chain.</summary>
    public const string Trust = "certificate chain";

    /// <summary>The detail for a hung engine that its node will not restart soon.</summary>
    public const string HungAgain = "the engine's process does not answer, despite a recent restart";

    /// <summary>Whether the failure only raises an alert: it concerns a reserve inbound, or an untrusted certificate.</summary>
    public bool IsAdvisory { get; init; }

    /// <summary>When the certificate expired, if that is the failure; otherwise 0.</summary>
    public long ExpiredUnixMs { get; init; }

    /// <summary>When the check began to fail. Set by the state machine.</summary>
    public long SinceUnixMs { get; init; }

    /// <summary>Whether the check ran and failed.</summary>
    public bool IsFailure => Stage is not (CheckStage.None or CheckStage.Unchecked);

    /// <summary>Whether the check is a request through the engine.</summary>
    public bool IsRequest => Target.Contains("://", StringComparison.Ordinal);

    /// <summary>The failure, with its inbound.</summary>
    public CheckFault Fault => new(Stage, FleetRules.ToText(Inbound.Length == 0 ? Detail : $"{Detail} (inbound {Inbound})"));

    /// <summary>The result that <see cref="ToRecord"/> was called on.</summary>
    public static CheckResult From(CheckResultRecord record) =>
        new(record.Inbound, record.Target, record.Stage, record.Detail)
        {
            IsAdvisory = record.IsAdvisory,
            ExpiredUnixMs = record.ExpiredUnixMs,
            SinceUnixMs = record.SinceUnixMs,
        };

    /// <summary>Whether the check has failed in a way that users notice. The given clock must confirm a certificate's expiry.</summary>
    public bool AffectsUsers(long nowUnixMs) => IsFailure && !IsAdvisory && ExpiredUnixMs <= nowUnixMs;

    /// <summary>Whether both are results of the same check.</summary>
    public bool IsSameCheck(CheckResult other) => Inbound == other.Inbound && Target == other.Target;

    /// <summary>The result in a report or a snapshot.</summary>
    public CheckResultRecord ToRecord() =>
        new()
        {
            Inbound = Inbound,
            Target = Target,
            Stage = Stage,
            Detail = Detail,
            IsAdvisory = IsAdvisory,
            ExpiredUnixMs = ExpiredUnixMs,
            SinceUnixMs = SinceUnixMs,
        };
}
