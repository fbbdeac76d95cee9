using NexaLoak.Orchestrator.Fleet.Bans;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds servers that have suddenly lost their users, and that no observer has tested since.</summary>
internal static class UserLossFindings
{
    // Without another server for comparison, it takes more users to rule out chance.
    private const int MinUsersWithoutComparison = 10;

    private const long ObserverDelayMs = 10 * TimeSpan.MillisecondsPerMinute;

    /// <summary>At most one finding.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs)
    {
        UserLoss[] losses =
        [
            .. from node in fleet.Nodes.Values
            let loss = UserLoss.Of(fleet, node, nowUnixMs)
            where loss is { IsSignificant: true } && !IsObserved(fleet, loss, nowUnixMs)
            select loss,
        ];
        (long before, long after) = (losses.Sum(loss => loss.Before), losses.Sum(loss => loss.After));
        bool othersKeepTheirs = fleet.Paths.Any(one =>
            one.Value is { Users: > 0, Loss: null } && fleet.FindServer(one.Key) is { Serves: true }
        );
        if (losses.Length == 0 || (!othersKeepTheirs && before < MinUsersWithoutComparison))
        {
            yield break;
        }

        Message names = Message.List([.. losses.Select(loss => loss.Node.Name)]);
        (string verb, string name) = losses is [var only] ? ("is", only.Node.Name) : ("are", "NAME");
        yield return new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("possibly_blocked", $"{names:servers} {verb} possibly blocked"),
            losses.Min(loss => loss.SinceUnixMs),
            Message.Join(
                " ",
                Message.Of("users_lost", $"Active users there suddenly fell from {before:before} to {after:after}."),
                othersKeepTheirs
                    ? Message.Of("others_keep_users", $"Other servers keep theirs. DNS stays unchanged, and no server is ordered.")
                    : Message.Of("may_be_shutdown", $"This may be an internet shutdown, so DNS stays unchanged and no server is ordered.")
            ),
            Message.Of(
                "ask_user_to_test",
                $"Ask a user to try {names:servers}. If that fails while foreign sites open, run {Advised.ConfirmBan(name):confirm}, and "
                    + $"otherwise {Advised.ClearBan(name):clear}. With an observer, the fleet tests this itself."
            )
        ).As(FindingKind.Reach, losses.Select(loss => loss.Node.Name));
    }

    private static bool IsObserved(FleetData fleet, UserLoss loss, long nowUnixMs) =>
        fleet.Bans.Observers.Values.Any(observer =>
            observer.Source != Observer.Connections
            && observer.Of(loss.Node) is not null
            && (observer.SeenUnixMs >= loss.SinceUnixMs || nowUnixMs - loss.SinceUnixMs < ObserverDelayMs)
        );
}
