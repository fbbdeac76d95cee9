using System.Net;
using Grpc.Core;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>
/// Chooses whose answer to a subscription request counts. It asks the voter that answered last, and all others as soon as that one fails,
/// is slow, or is out of date. Thread-safe.
/// </summary>
internal sealed class VoterRace(TimeProvider time)
{
    /// <summary>How long the preferred voter is the only one asked.</summary>
    public static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(400);

    private IPEndPoint? _preferred;

    /// <summary>Returns the first current reply, or a stale one if there is no other.</summary>
    /// <param name="voters">The voters' fleet ports.</param>
    /// <param name="ask">Calls one of them.</param>
    /// <param name="expectsCurrent">Whether some voter is known to have a majority. Otherwise a stale reply ends the wait.</param>
    /// <param name="timeout">Limits the whole race.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperatorException">No voter has replied.</exception>
    public async Task<SubscribeReply> RunAsync(
        IEnumerable<IPEndPoint> voters,
        Func<IPEndPoint, CancellationToken, Task<SubscribeReply>> ask,
        bool expectsCurrent,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        IPEndPoint? preferred = Volatile.Read(ref _preferred);
        IPEndPoint[] order = [.. voters.OrderByDescending(voter => voter.Equals(preferred))];
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task deadline = Task.Delay(timeout, time, race.Token);
        Task headStart = Task.Delay(HeadStart, time, race.Token);
        List<Task<Attempt>> pending = [.. order.Take(1).Select(voter => TryAsync(voter, ask, race.Token))];
        List<Attempt> finished = [];
        try
        {
            await Task.WhenAny([headStart, .. pending]);
            for (bool hasAskedAll = false; !deadline.IsCompleted || pending.Exists(call => call.IsCompleted); hasAskedAll = true)
            {
                foreach (Task<Attempt> call in pending.FindAll(call => call.IsCompleted))
                {
                    pending.Remove(call);
                    finished.Add(await call);
                }

                if (finished.Exists(attempt => attempt.Reply is { } reply && !(reply.IsStale && expectsCurrent)))
                {
                    break;
                }

                pending.AddRange(hasAskedAll ? [] : order.Skip(1).Select(voter => TryAsync(voter, ask, race.Token)));
                if (pending.Count == 0)
                {
                    break;
                }

                await Task.WhenAny([deadline, .. pending]);
            }
        }
        finally
        {
            await race.CancelAsync();
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (finished.Where(attempt => attempt.Reply is not null).MinBy(attempt => attempt.Reply!.IsStale ? 1 : 0) is not { } best)
        {
            IEnumerable<string> errors = order.Select(voter =>
                $"{voter}: {finished.Find(one => one.Voter == voter)?.Error ?? "timed out."}"
            );
            throw new OperatorException($"No voter answers. {string.Join(' ', errors)}".TrimEnd());
        }

        Volatile.Write(ref _preferred, best.Voter);
        return best.Reply!;
    }

    private static async Task<Attempt> TryAsync(
        IPEndPoint voter,
        Func<IPEndPoint, CancellationToken, Task<SubscribeReply>> ask,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return new Attempt(voter, await ask(voter, cancellationToken), null);
        }
        catch (RpcException error)
        {
            return new Attempt(voter, null, RpcErrors.Describe(error));
        }
    }

    private sealed record Attempt(IPEndPoint Voter, SubscribeReply? Reply, string? Error);
}
