using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using static System.FormattableString;
using Finding = NexaLoak.Orchestrator.Providers.Reach.Globalping.GlobalpingMeasurement.Finding;

namespace NexaLoak.Orchestrator.Providers.Reach.Globalping;

/// <summary>What one Globalping probe's result means.</summary>
/// <param name="Reach">The kind of block.</param>
/// <param name="Evidence">What the probe observed.</param>
internal sealed record GlobalpingVerdict(ReachClass Reach, string Evidence)
{
    private const int PageBytes = 8_000;
    private const string Target = "target";

    private static readonly GlobalpingVerdict Reached = new(ReachClass.Ok, "");
    private static readonly GlobalpingVerdict Dropped = new(ReachClass.Dark, ReachTarget.NoConnection);
    private static readonly GlobalpingVerdict Stalled = new(ReachClass.Frozen, "the probe page download stalled");

    /// <summary>The probe timed out without naming the phase, so only a TCP ping can tell a dropped address from a stall.</summary>
    public bool NeedsPing { get; private init; }

    /// <summary>Evaluates a TCP ping.</summary>
    public static GlobalpingVerdict OfPing(Finding ping) =>
        ping switch
        {
            { Stats.Rcv: > 0 } => Reached,
            { Status: "finished", Stats.Rcv: 0 } or { Status: "failed", FailureSource: Target, Stats.Rcv: 0 } => Dropped,
            _ => NoResult(ping),
        };

    /// <summary>Evaluates a download of the probe page.</summary>
    public static GlobalpingVerdict OfPage(Finding page, bool acceptsAnyPage) =>
        page switch
        {
            { Status: "finished", StatusCode: 200, RawBody.Length: >= PageBytes } => Reached,
            { Status: "finished" } when acceptsAnyPage => Reached,
            { Status: "finished" } => new(ReachClass.Unknown, Invariant($"the probe page was not found (status {page.StatusCode})")),

            // Older probes do not send the source of a failure.
            { Status: "failed", FailureSource: Target or null } => OfFailure(page),
            _ => NoResult(page),
        };

    /// <summary>The verdict after the same probe's TCP ping.</summary>
    public GlobalpingVerdict After(Finding ping) => NeedsPing && OfPing(ping) == Dropped ? Dropped : this;

    // A reset or a dropped handshake is an SNI block only if another name works, which a separate test shows.
    private static GlobalpingVerdict OfFailure(Finding page)
    {
        string output = page.RawOutput ?? "";
        return Has("DNS", "Private IP") ? NoResult(page)
            : Has("establishing the TCP", "connect ETIMEDOUT", "EHOSTUNREACH") ? Dropped
            : Has("ECONNREFUSED") ? new(ReachClass.Dark, "connections are refused")
            : Has("ECONNRESET", "EPIPE", "socket hang up", "socket disconnected", "other side closed")
                ? new(ReachClass.Dark, "connections are reset")
            : Has("during the TLS handshake") ? new(ReachClass.Dark, "connections open, but the TLS handshake times out")
            : Has("first response byte", "downloading the response") ? Stalled
            : Has("timeout", "timed out", "ETIMEDOUT") ? Stalled with { NeedsPing = true }
            : page.FailureSource == Target ? new(ReachClass.Dark, Quote("connections fail", page))
            : NoResult(page);

        bool Has(params string[] phrases) => phrases.Any(phrase => output.Contains(phrase, StringComparison.OrdinalIgnoreCase));
    }

    private static GlobalpingVerdict NoResult(Finding finding) =>
        new(
            ReachClass.Unknown,
            finding.Status switch
            {
                "offline" => "the probe is offline",
                "in-progress" => "the probe did not finish in time",
                _ => Quote("the probe failed", finding),
            }
        );

    private static string Quote(string summary, Finding finding) =>
        FleetRules.ToText(finding.RawOutput is { Length: > 0 } text ? $"{summary}: {text.Trim()}" : summary, FleetLimits.EvidenceLength);
}
