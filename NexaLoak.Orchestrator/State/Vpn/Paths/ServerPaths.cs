using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn.Paths;

/// <summary>Which of a server's paths can be reached, and which reserves are in use.</summary>
internal sealed record ServerPaths
{
    public static ServerPaths None { get; } = new();

    /// <summary>The ports of paths that a voter does not reach, such as <c>2087/udp</c>.</summary>
    public ImmutableSortedSet<string> ClosedPorts { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>The users who have made requests in the last minutes, other than their apps' probes.</summary>
    public uint Users { get; init; }

    /// <summary>How many of them use each reserve, by the inbound's tag.</summary>
    public ImmutableSortedDictionary<string, uint> ReserveUsers { get; init; } =
        ImmutableSortedDictionary.Create<string, uint>(StringComparer.Ordinal);

    /// <summary>The last few values of <see cref="Users"/>.</summary>
    public ImmutableArray<UserCount> RecentUsers { get; init; } = [];

    /// <summary>The count before a sudden loss of users; <c>null</c> once they are back.</summary>
    public UserCount? Loss { get; init; }

    public ReportPathUse Use =>
        new() { Users = Users, Reserves = { ReserveUsers.Select(one => new ReserveUse { Inbound = one.Key, Users = one.Value }) } };

    public static ServerPaths From(ServerPathsRecord record) =>
        None.WithClosed(record.ClosedPorts).WithUse(record.Use ?? new()) with
        {
            RecentUsers = [.. record.RecentUsers],
            Loss = record.Loss,
        };

    public ServerPaths WithClosed(IEnumerable<string> ports) => this with { ClosedPorts = None.ClosedPorts.Union(ports) };

    public ServerPaths WithUse(ReportPathUse use) =>
        this with
        {
            Users = use.Users,
            ReserveUsers = None.ReserveUsers.SetItems(use.Reserves.Select(one => KeyValuePair.Create(one.Inbound, one.Users))),
        };

    public ServerPathsRecord ToRecord(string server) =>
        new()
        {
            Server = server,
            ClosedPorts = { ClosedPorts },
            Use = Use,
            RecentUsers = { RecentUsers },
            Loss = Loss,
        };
}
