using System.Collections.Immutable;
using System.Globalization;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Fleet.Membership.Versions;

/// <summary>
/// The version in a server's profile, such as <c>0.1.0+kinds.83</c>. The suffix counts the command kinds that the program knows; kinds
/// are only ever added, so the count orders builds. Unlike an announcement, the profile is replicated, covers exits, and is overwritten
/// by an older program after a rollback.
/// </summary>
internal static class ServerVersion
{
    private const string Suffix = "+kinds.";

    /// <summary>What this program reports.</summary>
    public static string Own { get; } = string.Create(
        CultureInfo.InvariantCulture, $"{typeof(ServerVersion).Assembly.GetName().Version?.ToString(3)}{Suffix}{CommandKinds.Known.Count}");

    /// <summary>Whether the server has reported a version that lacks some of the kinds. False while it has reported none.</summary>
    public static bool IsTooOldFor(FleetNode node, ImmutableSortedSet<uint> kinds) =>
        node.Profile.Version.Length > 0 && KindCount(node.Profile.Version) < kinds.Count;

    /// <summary>The names of the servers that are too old for the kinds.</summary>
    public static List<string> TooOldFor(FleetData fleet, ImmutableSortedSet<uint> kinds) =>
        [.. fleet.Nodes.Values.Where(node => IsTooOldFor(node, kinds)).Select(node => node.Name)];

    private static int KindCount(string version) =>
        version.Split(Suffix) is [_, var digits] && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int count)
            ? count
            : CommandKinds.Baseline.Count;
}
