using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>
/// Bounds a set of connections without ever refusing a new one: when the set is full, the address with the most connections loses its
/// oldest. So visitors who hold connections open displace only themselves. Thread-safe.
/// </summary>
/// <param name="limit">The maximum number of connections.</param>
internal sealed class ConnectionLimit(int limit)
{
    private const int Ipv6NetworkBytes = 8;

    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, LinkedList<Ticket>> _byAddress = [];
    private long _admitted;
    private int _count;

    /// <summary>Counts a connection until the result is disposed.</summary>
    /// <param name="address">Where it comes from. An IPv6 network of 64 bits counts as one address.</param>
    /// <param name="abort">Ends it, when it has to make room.</param>
    public IDisposable Admit(IPAddress address, Action abort)
    {
        Ticket? evicted = null;
        Ticket ticket;
        lock (_gate)
        {
            if (_count == limit)
            {
                evicted = _byAddress.Values.MaxBy(tickets => (tickets.Count, -tickets.First!.Value.Number))!.First!.Value;
                evicted.Dispose();
            }

            ticket = new Ticket(this, NetworkOf(address), ++_admitted, abort);
            if (!_byAddress.TryGetValue(ticket.Address, out LinkedList<Ticket>? own))
            {
                _byAddress[ticket.Address] = own = [];
            }

            ticket.Node = own.AddLast(ticket);
            _count++;
        }

        evicted?.Abort();
        return ticket;
    }

    /// <summary>The address by which a visitor is limited.</summary>
    public static IPAddress NetworkOf(IPAddress address) =>
        address.AddressFamily is AddressFamily.InterNetwork
            ? address
            : new IPAddress([.. address.GetAddressBytes()[..Ipv6NetworkBytes], .. new byte[Ipv6NetworkBytes]]);

    private void Release(Ticket ticket)
    {
        lock (_gate)
        {
            if (ticket.Node?.List is { } own)
            {
                own.Remove(ticket.Node);
                _count--;
                if (own.Count == 0)
                {
                    _byAddress.Remove(ticket.Address);
                }
            }
        }
    }

    private sealed class Ticket(ConnectionLimit owner, IPAddress address, long number, Action abort) : IDisposable
    {
        public IPAddress Address => address;

        public long Number => number;

        public LinkedListNode<Ticket>? Node { get; set; }

        public void Abort() => abort();

        public void Dispose() => owner.Release(this);
    }
}
