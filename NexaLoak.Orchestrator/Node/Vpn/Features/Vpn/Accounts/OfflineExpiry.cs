using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Server;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Accounts;

/// <summary>
/// Removes expired users from the engine after a node has started without a leader. The node's state may then be a little older than the
/// engine's configuration, so no user is ever added.
/// </summary>
internal sealed class OfflineExpiry(IServiceHost host, Func<FleetUsers, Task> update, IRaft raft, FleetState state, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The users to keep in the engine; <c>null</c> if none of its credentials has expired. A pure function.</summary>
    /// <param name="users">The users that the node knows.</param>
    /// <param name="labels">The credentials in the engine's configuration.</param>
    /// <param name="nowUnixMs">The time.</param>
    public static FleetUsers? Remaining(FleetUsers users, IReadOnlySet<string> labels, long nowUnixMs)
    {
        IReadOnlyDictionary<string, ServedUser> served = users.Served(nowUnixMs);
        HashSet<ulong> expired =
        [
            .. users
                .Users.Values.Where(user => user.IsExpired(nowUnixMs) || (user.LastId.Length > 0 && nowUnixMs >= user.LastIdUntilUnixMs))
                .Select(user => user.Number),
        ];

        // The labels of an earlier version have another form.
        labels = labels
            .Select(label =>
                users.ServedFor(label, nowUnixMs).FirstOrDefault(one => label == UserLabel.Released(one)) is { } same
                    ? UserLabel.Of(same)
                    : label
            )
            .ToHashSet();
        if (!labels.Any(label => !served.ContainsKey(label) && expired.Contains(FleetUsers.NumberIn(label))))
        {
            return null;
        }

        IEnumerable<string> absent = served.Where(one => !labels.Contains(one.Key)).Select(one => one.Value.User.Name);
        return users.Remove(absent);
    }

    /// <summary>Works until the node has caught up with the fleet. Nothing else may change the engine's configuration meanwhile.</summary>
    public async Task EnforceUntilAsync(Task ready, CancellationToken cancellationToken)
    {
        (FleetUsers? Users, long UntilUnixMs) done = (null, 0);
        while (await Task.WhenAny(ready, Task.Delay(Interval, time, cancellationToken)) != ready)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // While a voter replays its log or catches up with a leader, its state passes through expiry dates that were extended later.
            RaftStatus status = raft.Status;
            FleetUsers users = state.View.Fleet.Users;
            long now = time.GetUtcNow().ToUnixTimeMilliseconds();
            bool isSettled = status.Leader.IsNone && status.AppliedIndex >= status.CommitIndex;
            if (!isSettled || !File.Exists(host.File) || (ReferenceEquals(users, done.Users) && now < done.UntilUnixMs))
            {
                continue;
            }

            if (Remaining(users, UserLists.LabelsIn(File.ReadLines(host.File)).ToHashSet(), now) is { } remaining)
            {
                // The next pass checks the result, and so repeats a change that failed.
                await update(remaining);
            }
            else
            {
                done = (users, users.NextChange(now));
            }
        }
    }
}
