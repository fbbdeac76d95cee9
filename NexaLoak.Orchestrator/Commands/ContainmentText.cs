using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using static System.FormattableString;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>What <c>nexaloak bans containment</c> prints.</summary>
internal static class ContainmentText
{
    public const string Disabled =
        "Leak containment is off. All servers return to DNS and to every subscription, also those of quarantined users. "
        + "The settings, the evidence and the decisions about users are deleted.\n"
        + Restart;

    private const string Restart = "Switching the mode restarts the exit nodes' engines, unless they may show the domain.";
    private const int ShownBans = 5;

    public static string Summary(ContainmentResponse state)
    {
        string capacity = state.UsersPerServer is { } users ? $", each for {Plural.Of(users, "user")}" : "";
        string quarantine = state.QuarantineServer is { } server ? $", on {server}" : "";
        string[] progress =
        [
            $"New addresses: {state.AddressesLeft} of {state.AddressesPerDay} left for 24 hours",
            $"In quarantine: {Plural.Of(state.QuarantinedUsers, "user")}{quarantine}",
            $"Waiting for an address: {Plural.Of(state.WaitingUsers, "user")}",
        ];
        string[] lines =
        [
            state.Enabled ? "Leak containment is on." : "Leak containment is off. With it, the fleet would have:",
            $"Private servers: {List(state.PrivateServers)} (it needs {state.NeededPrivateServers}{capacity})",
            $"Public servers: {List(state.PublicServers)}",
            .. state.Enabled ? progress : [],
            .. state.Problems.Select(problem => problem.Text),
        ];
        return string.Join('\n', lines);
    }

    public static string Enabled(ContainmentResponse state) =>
        $"{Summary(state)}\n{Restart}\n"
        + "Users who hold only a link to the domain must import their subscription: such a link leads to the public servers.\n"
        + "Only probes, and URL observers with \"own\": true, test the private servers.\n"
        + "Addresses that were published before stay in use until they are banned. Then the fleet replaces them, if it has a cloud config."
        + (state.AllowDomain ? "\nPrivate servers show the fleet's domain, so one scan or one name block finds them all." : "");

    public static string Suspects(Page<SuspectResponse> page) =>
        page.Items.Count == 0
            ? "No user is suspected, quarantined or trusted."
            : string.Join('\n', page.Items.Select(Suspect))
                + (page.Total > page.Items.Count ? $"\n{page.Total - page.Items.Count} more users are less suspect." : "");

    public static string Suspect(SuspectResponse user)
    {
        IEnumerable<string> bans =
            from ban in user.Bans.TakeLast(ShownBans)
            let at = Words.Moment(ban.BannedAt.ToUnixTimeMilliseconds())
            let delay = Words.Duration((long)(ban.BannedAt - ban.KnownSince).TotalMilliseconds)
            select $"\n  {ban.Address}: banned {at}, {delay} after this user got it; given to {Plural.Of(ban.Users, "user")}";
        string status = user.Status + (user.ByOperator ? " by an operator" : "") + (user.Waiting ? "; waits for an address" : "");
        return Invariant($"{user.Name}: {status}; suspicion {user.Suspicion * 100:0.#} %; {Plural.Of(user.Bans.Count, "ban")}")
            + string.Concat(bans);
    }

    private static string List(IReadOnlyList<string> servers) => servers.Count == 0 ? "none" : string.Join(", ", servers);
}
