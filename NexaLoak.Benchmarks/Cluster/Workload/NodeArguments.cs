using System.Globalization;

namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>The command line of a measured process, the same for all libraries.</summary>
/// <param name="Folder">Has the certificates, and gets the node's files.</param>
/// <param name="Ids">The nodes that the process runs, counted from 1.</param>
/// <param name="Addresses">Where the nodes reach each other, as <c>IP:PORT</c>.</param>
/// <param name="ElectionTimeout">The shortest; the longest is twice that.</param>
/// <param name="Lease">Whether reads are served by lease.</param>
/// <param name="Listen">Where the nodes listen. Differs from their addresses behind a proxy.</param>
/// <param name="SnapshotEntries">Entries between two snapshots.</param>
internal sealed record NodeArguments(
    string Folder,
    IReadOnlyList<int> Ids,
    IReadOnlyList<string> Addresses,
    TimeSpan ElectionTimeout,
    bool Lease,
    IReadOnlyList<string> Listen,
    int SnapshotEntries
)
{
    public static NodeArguments Read(string[] args) =>
        new(
            args[0],
            [.. args[1].Split(',').Select(static id => int.Parse(id, CultureInfo.InvariantCulture))],
            args[2].Split(','),
            TimeSpan.FromMilliseconds(int.Parse(args[3], CultureInfo.InvariantCulture)),
            args[4] == "lease",
            args[5].Split(','),
            int.Parse(args[6], CultureInfo.InvariantCulture)
        );

    public string[] Write() =>
        [
            Folder,
            string.Join(',', Ids),
            string.Join(',', Addresses),
            ElectionTimeout.TotalMilliseconds.ToString(CultureInfo.InvariantCulture),
            Lease ? "lease" : "no-lease",
            string.Join(',', Listen),
            SnapshotEntries.ToString(CultureInfo.InvariantCulture),
        ];
}
