using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>
/// The entries that connect to a name instead of an address. They survive a change of all addresses, and those of a standby name survive
/// a block of the main one.
/// </summary>
internal static class NameEntries
{
    /// <summary>For each name, the entries that work on every server, because DNS may lead to any. A pure function.</summary>
    /// <param name="servers">The direct entries of each server.</param>
    /// <param name="names">The names that every server accepts.</param>
    public static IEnumerable<ClientServer> For(IReadOnlyList<ClientServer[]> servers, IReadOnlyList<string> names) =>
        servers.Count == 0 ? [] : names.SelectMany(name => CommonAt(servers, name, names));

    /// <summary>The entries with which a location follows its servers' replacements. They keep their SNI. A pure function.</summary>
    /// <param name="servers">The direct entries of each server of the location, of which there must be one.</param>
    /// <param name="location">The location.</param>
    /// <param name="name">A name that leads only to its country.</param>
    public static IEnumerable<ClientServer> ForLocation(IReadOnlyList<ClientServer[]> servers, string location, string name) =>
        CommonAt(servers, name, names: []).Select(entry => entry with { Location = location, IsOnlyForLocation = true });

    private static IEnumerable<ClientServer> CommonAt(IReadOnlyList<ClientServer[]> servers, string name, IReadOnlyList<string> names) =>
        servers
            .Select(entries => At(entries, name, names))
            .Aggregate((common, other) => [.. common.IntersectBy(other.Select(Comparable), Comparable)]);

    private static IEnumerable<ClientServer> At(ClientServer[] entries, string name, IReadOnlyList<string> names) =>
        entries
            .Where(entry => !entry.HasFixedHost)
            .Select(entry =>
                entry with
                {
                    // Entries of different servers must be equal to count as common.
                    Title = name,
                    Location = "",
                    ReachesIpv6 = false,
                    IsEntryServer = false,
                    Source = entry.Source with { Title = null },
                    Host = name,
                    IsByName = true,
                    ServerName =
                        entry.Source.ServerName is null
                        && (entry.Security == "tls" ? names.Contains(entry.ServerName) : entry.AcceptedNames.Contains(name))
                            ? name
                            : entry.ServerName,
                }
            );

    // Records compare lists by reference.
    private static ClientServer Comparable(ClientServer entry) => entry with { Alpn = [], AcceptedNames = [], Source = ClientPath.Default };
}
