using System.Runtime.CompilerServices;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Secrets.Exposure;

/// <summary>The users whose credentials a compromised server held.</summary>
/// <param name="Servers">What this was computed from.</param>
/// <param name="Current">Those who have not been renewed since.</param>
/// <param name="Renewed">Those of whom only the previous credentials are exposed.</param>
internal sealed record ExposedUsers(ExposureRecord[] Servers, FleetUser[] Current, FleetUser[] Renewed)
{
    // Every status asks, and the answer costs a hash of each credential.
    private static readonly ConditionalWeakTable<FleetUsers, ExposedUsers> Cache = [];

    public static ExposedUsers Of(FleetData fleet)
    {
        ExposureRecord[] servers = [.. Leaks.Servers(fleet)];
        if (Cache.TryGetValue(fleet.Users, out ExposedUsers? known) && known.Servers.SequenceEqual(servers))
        {
            return known;
        }

        IEnumerable<FleetUser> users = servers.Length == 0 ? [] : fleet.Users.Users.Values;
        known = new(
            servers,
            [.. users.Where(user => IsHeld(user, CurrentOf(user)))],
            [.. users.Where(user => IsHeld(user, PreviousOf(user)) && !IsHeld(user, CurrentOf(user)))]
        );
        Cache.AddOrUpdate(fleet.Users, known);
        return known;

        bool IsHeld(FleetUser user, IEnumerable<ulong> values) =>
            Leaks.AreRecorded(fleet)
                ? values.Any(value => Array.Exists(servers, server => Fingerprints.Contains(server.Fingerprints, value)))
                : Array.Exists(servers, server => user.AddedUnixMs < server.TimeUnixMs);
    }

    /// <summary>Fingerprints of all credentials of the users who were added before a time.</summary>
    public static IEnumerable<ulong> ValuesBefore(FleetData fleet, long unixMs) =>
        fleet.Users.Users.Values.Where(user => user.AddedUnixMs < unixMs).SelectMany(user => CurrentOf(user).Concat(PreviousOf(user)));

    /// <summary>The renewed users whose exposed credentials still work.</summary>
    public FleetUser[] InGracePeriod(long nowUnixMs) => Array.FindAll(Renewed, user => nowUnixMs < user.LastIdUntilUnixMs);

    // After a renewal, another panel's URL ends with the previous credentials.
    private static IEnumerable<ulong> CurrentOf(FleetUser user) =>
        Hash([user.Id, user.Token, .. user.Credentials.Values, user.LastId is "" ? user.PanelToken : ""]);

    private static IEnumerable<ulong> PreviousOf(FleetUser user) =>
        user.LastId is "" ? [] : Hash([user.LastId, user.LastToken, .. user.LastCredentials.Values, user.PanelToken]);

    private static IEnumerable<ulong> Hash(string[] values) => values.Where(value => value.Length > 0).Select(Fingerprints.Of);
}
