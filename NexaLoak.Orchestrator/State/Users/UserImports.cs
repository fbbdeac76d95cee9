using System.Buffers.Binary;
using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Saves imported users. Unlike new users, they keep their creation time, and their names may differ only by case.</summary>
internal static class UserImports
{
    /// <summary>The reason for a refusal that a new plan resolves.</summary>
    public const string Outdated = "A user was changed during the import. Run the import again.";

    /// <summary>The most links of other panels that the fleet remembers.</summary>
    public const int MaxLinks = 256;

    /// <summary>The most of them for one user.</summary>
    public const int MaxLinksPerUser = 32;

    /// <summary>The longest of them.</summary>
    public const int MaxLinkLength = 4_096;

    private const int MaxSettings = 16;
    private const int MaxBaselines = 3 * UserCommands.MostUsers;

    /// <summary>A hash of all that an import may overwrite; 0 for no user.</summary>
    public static ulong VersionOf(FleetUser? user) => user is null ? 0 : Hash((user with { UsedUpUntilUnixMs = 0 }).ToRecord());

    /// <summary>A hash that is the same on every replica.</summary>
    public static ulong Hash(IMessage record) => BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(record.ToByteArray()));

    /// <summary>Applies the command.</summary>
    public static Transition Import(FleetData fleet, ImportUsers import, CommandOrigin origin)
    {
        if (!UserAdministration.IsEnabled(fleet) || import.Users.Count is 0 or > UserCommands.MostAtOnce || !import.Users.All(IsValid))
        {
            return Transition.Invalid(fleet, "An imported user is malformed, or there are too many.");
        }

        bool hasLinks = RevisionInputs.IsEnabled(fleet);
        var batch = new UserBatch(fleet, origin);
        Dictionary<ulong, ImportBaseline> baselines = [];
        Dictionary<ulong, UserTraffic> traffic = [];
        foreach (ImportedUser entry in import.Users)
        {
            FleetUser? known = batch.Find(entry.User.Name);
            FleetUser user = FleetUser.From(entry.User) with
            {
                Number = known?.Number ?? batch.NextNumber(),
                AddedUnixMs = entry.User.AddedUnixMs > 0 ? entry.User.AddedUnixMs : origin.TimeUnixMs,
                CountedFromUnixMs = entry.User.CountedFromUnixMs > 0 ? entry.User.CountedFromUnixMs : origin.TimeUnixMs,
            };
            if (VersionOf(known) != entry.Version || batch.Save(known, user) is not null)
            {
                return Transition.Refused(fleet, Outdated);
            }

            baselines[entry.Baseline.Key] = new ImportBaseline(user.Number, [.. entry.Baseline.Settings])
            {
                Links = hasLinks ? [.. entry.Baseline.Links.Take(MaxLinksPerUser)] : [],
            };
            if (known is null && (entry.SeenUnixMs > 0 || entry.Days is not null))
            {
                traffic[user.Number] = UserTraffic.None with { SeenUnixMs = entry.SeenUnixMs, Days = History.From(entry.Days) };
            }
        }

        FleetData next = batch.ToState();
        return next.Users.Users.Count > UserCommands.MostUsers
            ? Transition.Refused(fleet, Outdated)
            : Transition.Accepted(
                next with
                {
                    ImportBaselines = Bounded(next.ImportBaselines.SetItems(baselines), next.Users),
                    PanelLinks = next.PanelLinks.SetItems(hasLinks ? NewLinks(next, import, origin.TimeUnixMs) : []),
                    Traffic = next.Traffic with { Users = next.Traffic.Users.SetItems(traffic) },
                }
            );
    }

    /// <summary>The baselines for a snapshot.</summary>
    public static IEnumerable<ImportBaselineRecord> Encode(FleetData fleet) =>
        fleet.ImportBaselines.Select(entry => entry.Value.ToRecord(entry.Key));

    /// <summary>Adds the baselines of a snapshot to those of a state.</summary>
    public static PagedMap<ulong, ImportBaseline> Decode(FleetData fleet, IEnumerable<ImportBaselineRecord> records) =>
        fleet.ImportBaselines.SetItems(records.Select(record => KeyValuePair.Create(record.Key, ImportBaseline.From(record))));

    private static IEnumerable<KeyValuePair<uint, PanelLinkRecord>> NewLinks(FleetData fleet, ImportUsers import, long nowUnixMs) =>
        import
            .Links.Where(link => link.Text.Length <= MaxLinkLength && !fleet.PanelLinks.ContainsKey(link.Id))
            .Take(MaxLinks - fleet.PanelLinks.Count)
            .Select(link => KeyValuePair.Create(link.Id, new PanelLinkRecord(link) { ImportedUnixMs = nowUnixMs }));

    private static bool IsValid(ImportedUser entry) =>
        entry is { User: not null, Baseline.Settings.Count: <= MaxSettings }
        && entry.Days is null or { Newest: >= 0 and <= int.MaxValue, Counts.Count: > 0 and <= UserTraffic.MostDays, Outside.Count: 0 }
        && UserCommands.IsValid(entry.User)
        && FleetRules.IsTime(entry.User.AddedUnixMs)
        && FleetRules.IsTime(entry.SeenUnixMs);

    // Forgets removed users first, and the oldest of them first.
    private static PagedMap<ulong, ImportBaseline> Bounded(PagedMap<ulong, ImportBaseline> all, FleetUsers users) =>
        all.Count <= MaxBaselines
            ? all
            : all.RemoveRange(
                all.OrderBy(entry => users.ByNumber.ContainsKey(entry.Value.User))
                    .ThenBy(entry => entry.Value.User)
                    .Take(UserCommands.MostUsers)
                    .Select(entry => entry.Key)
            );
}
