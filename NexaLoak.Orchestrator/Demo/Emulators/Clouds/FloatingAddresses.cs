using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace NexaLoak.Orchestrator.Demo.Emulators.Clouds;

/// <summary>Hetzner's floating IPs and DigitalOcean's reserved IPs. Unassigning one is an action that takes time. Thread-safe.</summary>
internal sealed class FloatingAddresses(Datacenter datacenter, TimeProvider time)
{
    private static readonly TimeSpan ActionTime = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<int, FloatingAddress> _addresses = new();
    private readonly ConcurrentDictionary<int, (FloatingAddress Address, Task<bool> Outcome)> _actions = new();
    private int _lastId;

    /// <summary>Whether new actions end with an error.</summary>
    public bool ActionsFail { get; set; }

    /// <summary>The addresses that a provider bills, oldest first.</summary>
    public FloatingAddress[] Of(string vendor) => [.. _addresses.Values.Where(one => one.Vendor == vendor).OrderBy(one => one.Id)];

    /// <summary>The server that an address is assigned to; <c>null</c> for none.</summary>
    public EmulatedMachine? HolderOf(FloatingAddress address) =>
        datacenter.Machines.FirstOrDefault(machine => machine.MoreAddresses.Contains(address.Ip));

    /// <summary>Whether an action is running on an address.</summary>
    public bool IsLocked(FloatingAddress address) => _actions.Values.Any(one => one.Address == address && !one.Outcome.IsCompleted);

    /// <summary>Creates an address that is assigned to a server.</summary>
    public FloatingAddress Add(EmulatedMachine machine, ImmutableSortedDictionary<string, string> labels)
    {
        int id = Interlocked.Increment(ref _lastId);
        return _addresses[id] = new FloatingAddress(id, machine.Vendor, datacenter.AddAddress(machine), labels);
    }

    /// <summary>Begins to unassign an address, and returns the ID of the action.</summary>
    public int Unassign(FloatingAddress address)
    {
        int id = Interlocked.Increment(ref _lastId);
        _actions[id] = (address, UnassignAsync(address, succeeds: !ActionsFail));
        return id;
    }

    /// <summary>Whether an action succeeds; <c>null</c> for an unknown ID.</summary>
    public Task<bool>? OutcomeOf(int action) => _actions.GetValueOrDefault(action).Outcome;

    /// <summary>Deletes an address; false while it is assigned.</summary>
    public bool TryDelete(FloatingAddress address) => HolderOf(address) is null && _addresses.TryRemove(address.Id, out _);

    private async Task<bool> UnassignAsync(FloatingAddress address, bool succeeds)
    {
        await Task.Delay(ActionTime, time);
        if (succeeds)
        {
            datacenter.RemoveAddress(address.Ip);
        }

        return succeeds;
    }
}
