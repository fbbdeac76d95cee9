using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>
/// Keeps the checks of REALITY inbounds within the <see cref="IProbeBudget"/>. After a full round it repeats one request per interval,
/// taking inbounds and targets in turn, and the round's results stand for as long as these samples agree with them. Not thread-safe.
/// </summary>
internal sealed class CheckSampler(CheckOptions options, TimeProvider time)
{
    private readonly long _created = time.GetTimestamp();
    private CheckResult[] _results = [];
    private object? _client;
    private TimeSpan _due;
    private TimeSpan _fullRoundsUntil;
    private int _next;

    /// <summary>The results of the last full round.</summary>
    public IReadOnlyList<CheckResult> Results => _results;

    private TimeSpan Now => time.GetElapsedTime(_created);

    /// <summary>Whether <see cref="Results"/> still hold, so that this round need not check the inbounds.</summary>
    /// <param name="client">Identifies the client's process, which is replaced when the engine restarts or its config changes.</param>
    /// <param name="interval">The shortest time between two samples; zero for full rounds only.</param>
    /// <param name="succeeds">Repeats the request of a result.</param>
    public async Task<bool> ConfirmAsync(object client, TimeSpan interval, Func<CheckResult, Task<bool>> succeeds)
    {
        if (interval == TimeSpan.Zero || client != _client || _results.Length == 0 || Now < _fullRoundsUntil)
        {
            return false;
        }

        if (Now < _due)
        {
            return true;
        }

        // Rounds do not fall on the due time. Counting from it keeps the average rate.
        _due = (Now - _due < options.Interval ? _due : Now) + interval;
        _next = (_next + 1) % _results.Length;
        return await succeeds(_results[_next]) == (_results[_next].Stage == CheckStage.None);
    }

    /// <summary>Stores the results of a full round.</summary>
    public void Remember(object client, TimeSpan interval, CheckResult[] results)
    {
        // A new failure is checked in every round until the leader has had time to judge it, so that a short one removes no server.
        _fullRoundsUntil =
            !results.Any(result => result.IsFailure) ? TimeSpan.Zero
            : results.SequenceEqual(_results) ? _fullRoundsUntil
            : Now + (2 * options.Confirmation);
        (_client, _results, _due) = (client, results, Now + interval - (options.Interval / 2));
    }
}
