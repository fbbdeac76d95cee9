using System.Runtime.ExceptionServices;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>
/// Fetches the links of some customers of each kind, and passes over those whom the panel refuses. It never sends a hardware ID, which
/// would take one of a customer's slots.
/// </summary>
internal sealed class PanelSampler
{
    // Two customers show what depends on the customer.
    private const int SamplesPerKind = 2;
    private const int MaxSamples = 40;
    private const int MaxAskedPerKind = 50;
    private const int MaxTimeoutsInARow = 3;
    private const int MaxAgentSearches = 3;

    private readonly PanelSnapshot _snapshot;
    private readonly long _nowUnixMs;
    private readonly HashSet<string> _tags;

    // The customers of each kind who have not been asked yet, the best first.
    private readonly Queue<PanelUser>[] _kinds;
    private readonly SampleFailures _failures = new();
    private int _timeoutsInARow;
    private int _agentSearchesLeft = MaxAgentSearches;

    public PanelSampler(PanelSnapshot snapshot, long nowUnixMs)
    {
        (_snapshot, _nowUnixMs, _tags) = (snapshot, nowUnixMs, [.. snapshot.Setup.UserInbounds.Select(inbound => inbound.Tag)]);
        _kinds =
        [
            .. snapshot
                .Users.Where(user => user is { Error: null, Record.PanelToken.Length: > 0 } && TagsOf(user).Any())
                .Where(user => snapshot.InFleet(user, nowUnixMs).IsServed(nowUnixMs))
                .GroupBy(KindOf)
                .Select(same => same.OrderBy(user => (user.HasHardwareLimit, TestRisk.Of(user, snapshot, nowUnixMs))).Take(MaxAskedPerKind))
                .Select(best => new Queue<PanelUser>(best))
                .OrderByDescending(kind => kind.Peek().Inbounds.Count),
        ];
    }

    /// <summary>Whether an active customer has a subscription URL.</summary>
    public bool HasCustomers => _kinds.Length > 0;

    /// <summary>The tags of the inbounds whose links are unknown, because the panel has refused their customers.</summary>
    public string[] UnknownInbounds { get; private set; } = [];

    /// <summary>The user agent to which the panel gives links. Some panels refuse all but certain apps.</summary>
    public string Agent { get; private set; } = SubscriptionQuery.OwnAgent;

    /// <summary>Asks the panel once, and reports its refusals in the setup.</summary>
    /// <param name="http">A client for the panel's listener.</param>
    /// <param name="prefix">Its URL without the token.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The samples. The first is the best one to test with.</returns>
    /// <exception cref="HttpRequestException">The panel does not answer.</exception>
    /// <exception cref="InvalidDataException">It fails for several customers, and answers for none.</exception>
    public async Task<PanelSample[]> FetchAsync(HttpClient http, string prefix, CancellationToken cancellationToken)
    {
        List<(PanelUser User, PanelSample Sample)> found = [];
        HashSet<string> uncovered = [.. _kinds.SelectMany(kind => TagsOf(kind.Peek()))];
        int[] counts = new int[_kinds.Length];

        // One customer of each inbound comes first, so that the limit leaves out no inbound.
        foreach ((int index, Queue<PanelUser> kind) in _kinds.Index())
        {
            await AskWhileAsync(index, () => uncovered.Overlaps(TagsOf(kind.Peek())));
        }

        foreach (int index in Enumerable.Range(0, _kinds.Length))
        {
            await AskWhileAsync(index, () => counts[index] < SamplesPerKind && found.Count < MaxSamples);
        }

        if (found.Count == 0 && _failures.PanelError is { } error)
        {
            ExceptionDispatchInfo.Throw(error);
        }

        UnknownInbounds = [.. uncovered.Except(found.SelectMany(one => one.Sample.Users).SelectMany(TagsOf))];
        _failures.Report(_snapshot.Setup, UnknownInbounds, hasSamples: found.Count > 0);
        return [.. found.OrderBy(one => TestRisk.Of(one.User, _snapshot, _nowUnixMs)).Select(one => one.Sample)];

        async Task AskWhileAsync(int index, Func<bool> isNeeded)
        {
            while (_kinds[index].Count > 0 && isNeeded())
            {
                PanelUser user = _kinds[index].Dequeue();
                if (await TryAskAsync(http, prefix, user, cancellationToken) is { } sample)
                {
                    found.Add((user, sample));
                    uncovered.ExceptWith(TagsOf(user));
                    counts[index]++;
                }
            }
        }
    }

    private static string KindOf(PanelUser user)
    {
        FleetUser limits = FleetUser.From(user.Record);
        return $"{string.Join('\n', user.Inbounds)} {limits.QuotaBytes > 0} {limits.ExpiresUnixMs > 0} {limits.HoldMs > 0}";
    }

    private IEnumerable<string> TagsOf(PanelUser user) => user.Inbounds.Select(inbound => inbound.Tag).Where(_tags.Contains);

    private async Task<PanelSample?> TryAskAsync(HttpClient http, string prefix, PanelUser user, CancellationToken cancellationToken)
    {
        string url = prefix + _snapshot.TokenOf(user, _nowUnixMs);
        if (_failures.Predict(user, url) is { } known)
        {
            _failures.Add(user, url, known);
            return null;
        }

        try
        {
            PanelSample sample = await AskAsync(http, url, user, Agent, cancellationToken);
            (_timeoutsInARow, _agentSearchesLeft) = (0, 0);
            return sample;
        }
        catch (Exception error) when (PanelAnswer.MayConcernOneUrl(error))
        {
            _timeoutsInARow = error.InnerException is TaskCanceledException ? _timeoutsInARow + 1 : 0;
            if (_timeoutsInARow == MaxTimeoutsInARow)
            {
                throw;
            }

            if (
                PanelAnswer.MayConcernOneAgent(error)
                && !user.HasHardwareLimit
                && _agentSearchesLeft-- > 0
                && await TryAppsAsync(http, url, user, cancellationToken) is { } sample
            )
            {
                return sample;
            }

            _failures.Add(user, url, error);
            return null;
        }
    }

    private async Task<PanelSample?> TryAppsAsync(HttpClient http, string url, PanelUser user, CancellationToken cancellationToken)
    {
        foreach (string agent in AppAgents.All)
        {
            try
            {
                PanelSample sample = await AskAsync(http, url, user, agent, cancellationToken);
                (Agent, _agentSearchesLeft) = (agent, 0);
                _snapshot.Setup.Notes.Add(
                    $"The panel has given links to {ClientApps.Find(agent)!.Name}, but not to an unknown app. The fleet answers any app."
                );
                return sample;
            }
            catch (Exception error) when (PanelAnswer.MayConcernOneUrl(error))
            {
                // The caller reports the first refusal.
                if (!PanelAnswer.MayConcernOneAgent(error))
                {
                    break;
                }
            }
        }

        return null;
    }

    private async Task<PanelSample> AskAsync(HttpClient http, string url, PanelUser user, string agent, CancellationToken cancellationToken)
    {
        PanelAnswer answer = await PanelAnswer.FetchAsync(http, url, agent, cancellationToken);
        if (answer.Form is not SubscriptionForm.Links)
        {
            throw new InvalidDataException("It gives an unknown app a profile instead of links.");
        }

        var sample = new PanelSample(url, _snapshot.SharingUrlWith(user), answer);
        return sample.HasOwnLink ? sample : throw new SubscriptionRefusedException("Its answer has none of the customer's links.");
    }
}
