using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>What a hosting company does to the addresses of the operator's own servers.</summary>
internal sealed class AddressFaults(World world, Action<Fault, Server> reboot)
{
    private static readonly TimeSpan BootTime = TimeSpan.FromSeconds(30);

    /// <summary>Null if the fault is impossible. Banned servers are picked too, because their owners ask for a new address.</summary>
    public Action? Of(Fault fault)
    {
        List<Server> own = world.Servers.FindAll(server =>
            server is { Account: null, Process: not null, Member: not null } && server.Addresses.Contains(server.Process.Address.Current)
        );
        if (own.Count == 0 || !world.IsFounded)
        {
            return null;
        }

        (Server one, Server other) = (own[fault.Pick % own.Count], own[((fault.Pick % own.Count) + 1) % own.Count]);
        return fault.Kind switch
        {
            FaultKind.AddressChange or FaultKind.AddressGoesToStranger => () => Move(fault, [one]),
            FaultKind.AddressSwap when one != other => () => Move(fault, [one, other]),
            FaultKind.AllVotersMove when world.Log.Voters.All(own.Contains) => () => Move(fault, [.. world.Log.Voters]),
            FaultKind.SpareAddressLost when (SpareInUse(one) ?? one.Addresses.Find(world.HiddenSpares.Contains)) is { } spare => () =>
                Lose(one, spare),
            _ => null,
        };
    }

    /// <summary>The host replaces a server's address at the operator's request, who then reboots it.</summary>
    public static void Renumber(World world, Server server)
    {
        world.RemoveAddress(server, server.Process!.Address.Current);
        server.NewAddress = world.AddAddress(server);
        server.Restart();
    }

    // Behind NAT a server cannot notice the loss, so it would be a change of address.
    private string? SpareInUse(Server server) =>
        !server.HasNat
        && world.Fleet.Bans.Spares.GetValueOrDefault(server.Process!.Address.Current) is { State: SpareState.InUse } spare
        && server.Addresses.Contains(spare.MainAddress)
            ? spare.Address
            : null;

    private void Lose(Server server, string spare)
    {
        world.Disturb($"the spare address {spare} no longer reaches {server.Name}");
        world.RemoveAddress(server, spare);
    }

    private void Move(Fault fault, Server[] servers)
    {
        (string Ipv4, string? Ipv6)[] old = [.. servers.Select(server => (server.Process!.Address.Current, server.Ipv6))];
        Array.ForEach(servers, server => world.RemoveAddress(server, server.Process!.Address.Current));
        foreach ((int index, Server server) in servers.Index())
        {
            (string? ipv4, string? ipv6) = fault.Kind == FaultKind.AddressSwap ? old[1 - index] : default;
            server.NewAddress = world.AddAddress(server, ipv4);
            server.Ipv6 = server.Ipv6 is null ? null : ipv6 ?? $"2001:db8:{server.Number}::{1 + (fault.Pick % 9_999)}";
            server.IsUnlocated |= fault.Kind == FaultKind.AllVotersMove;
            (server.FailedUntil, server.TroubledAt) = (world.Now, world.Now);
            world.Disturb($"{fault.Kind}: {server.Name} gets {server.NewAddress} for {old[index].Ipv4}");
            if (fault.Kind == FaultKind.AddressGoesToStranger)
            {
                world.Strangers.Add(old[index].Ipv4);
            }

            // The address changes while the node runs, or during a short or long reboot.
            if (fault.Variant<TimeSpan?>(null, BootTime, index == 0 ? fault.Duration : BootTime) is { } downtime)
            {
                reboot(fault with { Kind = FaultKind.Crash, Duration = downtime }, server);
            }
        }
    }
}
