namespace NexaLoak.Orchestrator.Fleet.Membership.Versions;

/// <summary>
/// The version that new behavior waits for. Servers announce and activate it like a command kind: version 6 has the number 600, and its
/// commands have 601 to 699. Earlier releases have no version, and differ only in their kinds.
/// </summary>
internal static class FleetVersion
{
    /// <summary>The version of this program. Raise it with the first change after a release that older servers must not see.</summary>
    public const int Latest = 7;

    private const int First = 6;
    private const uint KindsPerVersion = 100;

    /// <summary>The numbers that stand for the supported versions in <see cref="CommandKinds.Known"/>.</summary>
    public static IEnumerable<uint> Markers => Enumerable.Range(First, Latest - First + 1).Select(MarkerOf);

    /// <summary>Whether the fleet has activated a version. Pass a literal, because <see cref="Latest"/> changes.</summary>
    public static bool IsActive(FleetData fleet, int version) => fleet.AgreedKinds.Contains(MarkerOf(version));

    private static uint MarkerOf(int version) => (uint)version * KindsPerVersion;
}
