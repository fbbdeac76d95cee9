using System.Net;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Providers.Reach;

/// <summary>Keeps to a service's rate limit. For one caller at a time.</summary>
internal sealed class SourcePace(TimeProvider time)
{
    private static readonly TimeSpan MaxRest = TimeSpan.FromDays(1);

    private TimeSpan _next = TimeSpan.MinValue;
    private int _resumeAt;

    /// <summary>Whether the service has asked for a pause that is not over yet.</summary>
    public bool IsResting => time.GetElapsedTime(0) < _next;

    /// <summary>
    /// Tests the servers, and then the comparisons that are needed, until a failure that would also affect the rest. After a rate limit,
    /// the next pass starts where this one stopped, so that a small quota does not always leave out the same servers.
    /// </summary>
    /// <param name="targets">The servers and comparisons.</param>
    /// <param name="results">A query for each network's results so far.</param>
    /// <param name="test">Tests one target.</param>
    /// <returns>The last error; empty for none.</returns>
    public async Task<string> TestEachAsync(
        IReadOnlyList<ReachTarget> targets, Func<IEnumerable<IEnumerable<ReachSight>>> results, Func<ReachTarget, Task> test)
    {
        string error = "";
        List<ReachTarget> servers = [.. targets.Where(target => target.IsNeeded is null)];
        ReachTarget[] ordered = [.. servers.Skip(_resumeAt), .. servers.Take(_resumeAt), .. targets.Except(servers)];
        _resumeAt = 0;
        foreach (ReachTarget target in ordered.Where(target => target.IsNeeded is null || results().Any(target.IsNeeded)))
        {
            try
            {
                await test(target).ConfigureAwait(false);
            }
            catch (ReachException failure) when (failure.Status is HttpStatusCode.BadRequest)
            {
                error = $"{target.Node} was not tested. {failure.Message}";
            }
            catch (ReachException failure)
            {
                _resumeAt = failure.Status is HttpStatusCode.TooManyRequests ? Math.Max(0, servers.IndexOf(target)) : 0;
                return failure.Message;
            }
        }

        return error;
    }

    /// <summary>The service wants to be left alone for a while.</summary>
    public void Rest(TimeSpan length)
    {
        TimeSpan until = time.GetElapsedTime(0) + (length < MaxRest ? length : MaxRest);
        _next = until > _next ? until : _next;
    }
}
