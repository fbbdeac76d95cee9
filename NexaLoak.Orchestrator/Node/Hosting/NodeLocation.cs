using System.Net;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>Applies a node's present address to its configuration, whose file keeps the address of the installation.</summary>
internal static class NodeLocation
{
    /// <summary>The configuration with the present address wherever the file names this server. Nothing is written.</summary>
    public static NodeConfiguration Located(this NodeConfiguration written, ILocalAddresses machine)
    {
        IReadOnlyList<LocalAddress> local = machine.Read();
        var file = new AddressFile(written.DataDirectory);
        SavedAddress saved = (file.Read() ?? First(written, local))
            .WithConfigured(written.Address.ToString(), local)
            .Observe(local, file.ReadManaged());
        var address = IPAddress.Parse(saved.Current);
        bool isLocal = LocalAddresses.Contain(local, address);

        // A provider may translate a rented address, although it is on the interface.
        IPAddress listen = isLocal && !file.ReadManaged().Contains(saved.Current) ? address : IPAddress.Any;
        MemberConfiguration self = written.Self with
        {
            Raft = Move(written.Self.Raft, address),
            Fleet = written.Self.Fleet is { } fleet ? Move(fleet, address) : null,
        };
        return written with
        {
            SavedAddress = saved,
            Address = address,
            Self = self,
            Members = [.. written.Members.Select(member => member == written.Self ? self : member)],
            Raft = written.Raft with { Listen = Move(written.Raft.Listen, listen) },

            // The API may be open to all who reach it, so it never gains an interface.
            Api = written.Api.Address.Equals(IPAddress.Loopback) ? written.Api : Move(written.Api, isLocal ? address : IPAddress.Loopback),
            Edge = written.Edge is { } edge ? edge with { Listen = Move(edge.Listen, listen) } : null,
        };

        IPEndPoint Move(IPEndPoint port, IPAddress to) =>
            saved.Configured.Contains(port.Address.ToString()) ? new IPEndPoint(to, port.Port) : port;
    }

    // Earlier versions saved no address. A node that has run with this file had the address that it listens on.
    private static SavedAddress First(NodeConfiguration written, IReadOnlyList<LocalAddress> local)
    {
        IPAddress listen = written.Raft.Listen.Address;
        bool hasRun = written.Self.IsJoined || Directory.Exists(NodeServices.Storage(written).Directory);
        return
            hasRun
            && listen.AddressFamily == written.Address.AddressFamily
            && AddressRanges.IsPublic(listen)
            && !LocalAddresses.Contain(local, listen)
            ? SavedAddress.First(listen.ToString(), local) with
            {
                WasLocal = true,
            }
            : SavedAddress.First(written.Address.ToString(), local);
    }
}
