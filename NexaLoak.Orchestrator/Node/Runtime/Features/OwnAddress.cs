using System.Net;

namespace NexaLoak.Orchestrator.Features;

/// <summary>This node's address. When it changes, the node restarts within its process, so all listeners follow. Thread-safe.</summary>
internal sealed class OwnAddress(SavedAddress atStart, AddressFile file, ILocalAddresses machine)
{
    private readonly Lock _gate = new();
    private readonly IReadOnlyList<LocalAddress> _localAtStart = machine.Read();
    private volatile bool _hasMovedBehindNat;
    private volatile SavedAddress? _saved;
    private int _postponements;

    public string Current => (_saved ?? atStart).Current;

    /// <summary>Whether the address is on an interface or in the configuration file. Otherwise only a call can confirm it.</summary>
    public bool IsLocalOrConfigured =>
        Current == atStart.Configured[^1] || LocalAddresses.Contain(machine.Read(), IPAddress.Parse(Current));

    /// <summary>Whether the node runs at a previous address, and may restart now.</summary>
    public bool NeedsRestart => (Current != atStart.Current || _hasMovedBehindNat) && Volatile.Read(ref _postponements) == 0;

    /// <summary>Where a port of this node is now. One on a private network stays where it was at the start.</summary>
    public IPEndPoint Locate(IPEndPoint port) =>
        port.Address.ToString() == atStart.Current ? new IPEndPoint(IPAddress.Parse(Current), port.Port) : port;

    /// <summary>Adopts an address that the operator has named.</summary>
    public void Assign(string address) => Update((saved, local) => saved.MoveTo(address, AddressChange.Assigned, local));

    /// <summary>Applies a change, which gets the machine's addresses, and saves the result.</summary>
    public void Update(Func<SavedAddress, IReadOnlyList<LocalAddress>, SavedAddress> change)
    {
        lock (_gate)
        {
            IReadOnlyList<LocalAddress> local = machine.Read();
            SavedAddress next = change((_saved ?? atStart).Observe(local, file.ReadManaged()), local);
            _hasMovedBehindNat = IsReplaced(IPAddress.Parse(atStart.Current), local);
            if (next != _saved)
            {
                file.Write(next);
                _saved = next;
            }
        }
    }

    /// <summary>Runs a request that a restart would interrupt.</summary>
    public async Task PostponeRestartAsync(Func<Task> request)
    {
        Interlocked.Increment(ref _postponements);
        try
        {
            await request();
        }
        finally
        {
            Interlocked.Decrement(ref _postponements);
        }
    }

    // If the replacement is private, the node has no address to report. It must still listen there, or nobody could tell it one.
    private bool IsReplaced(IPAddress address, IReadOnlyList<LocalAddress> local) =>
        LocalAddresses.Contain(_localAtStart, address)
        && !LocalAddresses.Contain(local, address)
        && local.Except(_localAtStart).Any(added => added.HasGateway && added.Address.AddressFamily == address.AddressFamily);
}
