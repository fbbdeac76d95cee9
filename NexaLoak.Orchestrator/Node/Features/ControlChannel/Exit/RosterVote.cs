using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>
/// Decides whose <see cref="Roster"/> an exit node adopts. Any voter can recover alone and revoke the others, so only an
/// <see cref="Expulsion"/> tells a survivor from a compromised voter. Otherwise the known voters' majority decides. Not thread-safe.
/// </summary>
internal sealed class RosterVote(TimeProvider time)
{
    /// <summary>How long a single voter waits for a majority: longer than the sessions with the others need to reconnect.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private long? _unconfirmedSince;

    /// <summary>Whether a majority agreed in the last decision.</summary>
    public bool HasMajority { get; private set; }

    /// <summary>Whether a roster leaves out most of the known voters, which only a recovery or a long absence explains.</summary>
    public static bool Dissents(Roster roster, IReadOnlyList<KnownVoter> known) =>
        known.Count(voter => !roster.Voters.Any(listed => listed.RaftId == voter.RaftId)) > known.Count / 2;

    /// <summary>The roster to adopt; <c>null</c> for none yet.</summary>
    /// <param name="known">The known voters.</param>
    /// <param name="heard">The rosters of those that have a session.</param>
    public Roster? Decide(IReadOnlyList<KnownVoter> known, Roster[] heard)
    {
        Roster? agreed = Array.Find(heard, roster => heard.Count(roster.Equals) > known.Count / 2);
        HasMajority = agreed is not null;
        _unconfirmedSince = HasMajority || heard.Length == 0 ? null : _unconfirmedSince ?? time.GetTimestamp();
        return _unconfirmedSince is { } since && time.GetElapsedTime(since) >= Timeout
            ? Array.Find(heard, roster => !Dissents(roster, known)) ?? heard[0]
            : agreed;
    }
}
