using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Why a node runs at an address that the fleet has yet to accept.</summary>
internal enum AddressChange
{
    None = 0,

    /// <summary>The previous address has left the machine.</summary>
    Detected = 1,

    /// <summary>The operator has named it, by a command or in the configuration file.</summary>
    Assigned = 2,
}

/// <summary>What a node remembers of its address, so that it can listen before it has the fleet's state. All methods are pure.</summary>
/// <param name="Configured">The addresses by which the configuration file has named this server, the present one last.</param>
/// <param name="Current">The address that the node runs at.</param>
/// <param name="WasLocal">Whether that address has been on an interface. Behind NAT it never is, and its absence means nothing.</param>
/// <param name="Change">Why it may differ from the fleet's record.</param>
/// <param name="Seen">The machine's addresses when the node took this one.</param>
internal sealed record SavedAddress(string[] Configured, string Current, bool WasLocal, AddressChange Change, string[] Seen)
{
    private static readonly IPNetwork Mesh = IPNetwork.Parse(PrivateAddress.Network);

    /// <summary>The server's unpublished spare addresses; <c>null</c> until it has had any.</summary>
    public string[]? Spares { get; init; }

    public static SavedAddress First(string configured, IReadOnlyList<LocalAddress> local) =>
        new SavedAddress([configured], configured, WasLocal: false, AddressChange.None, []).MoveTo(configured, AddressChange.None, local);

    public SavedAddress MoveTo(string address, AddressChange change, IReadOnlyList<LocalAddress> local) =>
        new(Configured, address, IsAmong(local, address), change, [.. local.Select(one => one.Address.ToString())]) { Spares = Spares };

    /// <summary>An edit of <c>address</c> counts once. After that, the server may move on without another edit.</summary>
    public SavedAddress WithConfigured(string address, IReadOnlyList<LocalAddress> local) =>
        address == Configured[^1]
            ? this
            : MoveTo(address, AddressChange.Assigned, local) with
            {
                Configured = [.. Configured.Except([address]), address],
            };

    /// <summary>Notes spare addresses, so that any other address is preferred to them.</summary>
    public SavedAddress WithSpares(string[] spares) =>
        spares.SequenceEqual(Spares ?? []) ? this : this with { Spares = spares, Seen = [.. Seen.Union(spares)] };

    /// <summary>Replaces an address that has left the machine.</summary>
    /// <param name="local">The machine's addresses.</param>
    /// <param name="managed">Those that the node adds itself. They appear late after a boot, and may be unpublished spares.</param>
    public SavedAddress Observe(IReadOnlyList<LocalAddress> local, IReadOnlyList<string> managed)
    {
        if (IsAmong(local, Current))
        {
            return WasLocal ? this : this with { WasLocal = true };
        }

        IEnumerable<string> candidates =
            from one in local
            let address = one.Address.ToString()
            let isNew = !Seen.Contains(address)
            where one.Address.AddressFamily == AddressFamily.InterNetwork && !managed.Contains(address)
            where AddressRanges.IsPublic(address) ? isNew || one.HasGateway : isNew && one.HasGateway && !AddressRanges.IsPublic(Current)
            orderby one.HasGateway descending, Spares?.Contains(address) is true, isNew descending
            select address;
        return WasLocal && !managed.Contains(Current) && candidates.FirstOrDefault() is { } next
            ? MoveTo(next, AddressChange.Detected, local)
            : this;
    }

    /// <summary>Takes in the fleet's record of this server. If the result has another address, the node must report that one.</summary>
    public SavedAddress Follow(FleetNode self, IReadOnlyList<LocalAddress> local)
    {
        if (self.Address == Current)
        {
            return Change == AddressChange.None ? this : this with { Change = AddressChange.None };
        }

        bool fleetIsRight = Change switch
        {
            AddressChange.Detected => IsAmong(local, self.Address),
            AddressChange.Assigned => self.Requested is { IsOwn: false } later && later.Address != Current,

            // A restore or a takeover can bring back an address that the server has lost since.
            _ => self.FormerAddress == Current || IsAmong(local, self.Address) || !WasLocal || !AddressRanges.IsPublic(Current),
        };
        return fleetIsRight ? MoveTo(self.Address, AddressChange.None, local) : this;
    }

    private static bool IsAmong(IReadOnlyList<LocalAddress> local, string address) =>
        IPAddress.Parse(address) is var parsed && !Mesh.Contains(parsed) && LocalAddresses.Contain(local, parsed);
}
