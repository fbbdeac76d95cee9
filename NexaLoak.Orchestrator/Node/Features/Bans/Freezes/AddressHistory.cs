using System.Net;

namespace NexaLoak.Orchestrator.Features.Bans.Freezes;

/// <summary>The stalls of one client address, and a <see cref="ProbeHistory"/> for each inbound that it probes.</summary>
internal sealed class AddressHistory
{
    private static readonly TimeSpan StallMemory = 2 * ProbeHistory.Round;

    private readonly Dictionary<string, ProbeHistory> _paths = [];
    private TimeSpan? _stalledAt;
    private TimeSpan? _stalledAgainAt;

    /// <summary>The bytes that should make a probe stall.</summary>
    public int Padding { get; set; }

    public bool IsSuspect(TimeSpan now) => now - _stalledAt < StallMemory || MayBeFrozen(now);

    public bool MayBeFrozen(TimeSpan now) => now - _stalledAgainAt < StallMemory || _paths.Values.Any(path => path.MayBeFrozen(now));

    public bool KeepsFailing(TimeSpan now) => _paths.Values.Any(path => path.KeepsFailing(now));

    /// <summary>Whether all its known paths have passed a test that is still valid.</summary>
    public bool PassesEverywhere(TimeSpan now) => _paths.Count > 0 && _paths.Values.All(path => path.HasPassed && !path.IsTestDue(now));

    /// <summary>Whether an inbound's results apply to its next probe. An unknown inbound may be any of the known ones.</summary>
    public bool CanReuse(string inbound) => inbound.Length > 0 || _paths.Count == 1;

    public ProbeHistory On(string inbound) => _paths.GetValueOrDefault(inbound) ?? (_paths[inbound] = new ProbeHistory());

    /// <summary>Forgets old results, and returns whether anything is left to remember.</summary>
    public bool Prune(TimeSpan now)
    {
        RemovePaths(path => path.IsObsolete(now));
        return _paths.Count > 0 || IsSuspect(now);
    }

    /// <summary>A connection other than a padded probe has stalled.</summary>
    public void RecordStall(IPEndPoint source, int padding, TimeSpan now)
    {
        // XHTTP sends all probes on one connection, which on a frozen path stalls every few minutes.
        if (!_paths.Values.Any(path => path.KeepsFailing(now) && source.Equals(path.LastProbe.Source)))
        {
            _stalledAgainAt = _stalledAt < now && now - _stalledAt < ProbeHistory.Round ? now : _stalledAgainAt;
            (_stalledAt, Padding) = (now, Math.Max(Padding, padding));
            DoubtAll(now);
        }
    }

    public void RecordFailure(string inbound, TimeSpan now)
    {
        if (!On(inbound).MayBeFrozen(now))
        {
            DoubtAll(now);
        }

        On(inbound).RecordFailure(now);
    }

    public void RecordPass(string inbound, TimeSpan now)
    {
        ProbeHistory passed = On(inbound);
        bool wasFrozen = passed.MayBeFrozen(now);
        passed.RecordPass(now);
        (_stalledAt, _stalledAgainAt) = (null, null);

        // An app that has returned to its first path stops probing the later ones, so no test would ever clear them.
        if (wasFrozen && !passed.MayBeFrozen(now))
        {
            RemovePaths(path => path != passed && now - path.LastProbe.At >= ProbeHistory.Round && !path.HasPassed);
        }
    }

    private void DoubtAll(TimeSpan now)
    {
        foreach (ProbeHistory path in _paths.Values)
        {
            path.Doubt(now);
        }
    }

    private void RemovePaths(Predicate<ProbeHistory> matches)
    {
        foreach ((string inbound, _) in _paths.Where(path => matches(path.Value)))
        {
            _paths.Remove(inbound);
        }
    }
}
