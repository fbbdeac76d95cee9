using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Providers.Clouds;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>The fleet's servers as entries of the cloud config list them. Several entries may list the same server.</summary>
/// <param name="Servers">What the entries listed.</param>
/// <param name="Failures">The entries that could not be listed.</param>
internal sealed record CloudInventory(IReadOnlyList<ListedServer> Servers, IReadOnlyDictionary<ICloud, CloudException> Failures)
{
    /// <summary>Lists the entries, once for each set of credentials.</summary>
    public static async Task<CloudInventory> TakeAsync(IEnumerable<ICloud> clouds, CancellationToken cancellationToken)
    {
        var servers = new List<ListedServer>();
        var failures = new Dictionary<ICloud, CloudException>();
        foreach (IGrouping<string, ICloud> account in clouds.GroupBy(cloud => cloud.Account))
        {
            try
            {
                IReadOnlyList<RentedServer> listed = await account.First().ListAsync(cancellationToken).ConfigureAwait(false);
                servers.AddRange(account.SelectMany(cloud => listed.Select(server => new ListedServer(cloud, server))));
            }
            catch (CloudException failure)
            {
                failures[account.First()] = failure;
            }
        }

        return new CloudInventory(servers, failures);
    }

    /// <summary>The server of an order, preferably through the entry that it was ordered from; <c>null</c> when none is listed.</summary>
    public ListedServer? Find(Machine machine) => Servers.Where(listed => listed.Is(machine))
        .OrderBy(listed => listed.Cloud.Name != machine.Cloud)
        .ThenBy(listed => !listed.Cloud.Regions.Contains(machine.Region))
        .ThenBy(listed => listed.Server.Id, StringComparer.Ordinal)
        .FirstOrDefault();

    /// <summary>The servers that carry both labels and belong to no order or member, each once.</summary>
    public IEnumerable<ListedServer> Unknown(FleetData fleet) =>
        Servers.Where(listed => listed.AsUnknown().IsValid && !MayBeInUse(fleet, listed)).DistinctBy(listed => listed.AsUnknown().Key);

    /// <summary>
    /// The provisioned members whose address the provider has given to a server that belongs to no order. A restore brings such members
    /// back. <see cref="Unknown"/> leaves the newer server out until the member is removed.
    /// </summary>
    public IEnumerable<FleetNode> Displaced(FleetData fleet) =>
        Servers.Where(listed => listed.AsUnknown().IsValid && !MayBeOrdered(fleet, listed))
            .Select(listed => fleet.NodeByAddress(listed.Server.Address))
            .OfType<FleetNode>()
            .Where(node => MachineMembers.IsProvisioned(fleet, node)
                && (!fleet.Server(node).IsConnected || fleet.Membership.Unconfirmed.Contains(node.Name)));

    private bool MayBeInUse(FleetData fleet, ListedServer listed) =>
        fleet.NodeByAddress(listed.Server.Address) is not null || MayBeOrdered(fleet, listed);

    // A second server with an order's label is a duplicate only while its entry also lists the original.
    private bool MayBeOrdered(FleetData fleet, ListedServer listed) =>
        fleet.Machines.Machines.Values.Any(machine => machine.IsStanding
            && (listed.Is(machine) || (machine.MachineId == listed.Server.Id && machine.Account == listed.Cloud.Account)))
        || (fleet.Machines.Machines.GetValueOrDefault(listed.Server.Order) is { IsStanding: true } order
            && !Servers.Any(other => other.Cloud == listed.Cloud && other.Is(order)));
}
