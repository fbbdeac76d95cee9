using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Providers.Clouds;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>A server, and the entry of the cloud config that lists it.</summary>
internal sealed record ListedServer(ICloud Cloud, RentedServer Server)
{
    /// <summary>Whether it is the server of an order. Providers may use the same IDs, so the ID alone is not enough.</summary>
    public bool Is(Machine machine) => Server.Order == machine.Id
        ? machine.MachineId.Length == 0 || machine.MachineId == Server.Id
        : Server.Id == machine.MachineId && Server.Order.Length == 0
            && (machine.Address.Length > 0 ? Server.Address == machine.Address : IsAccountOf(machine));

    /// <summary>The server as the replicated state records an unknown one.</summary>
    public UnknownServer AsUnknown() => new(Server.Order, Server.Id, Cloud.Name, FleetRules.ToText(Server.Name), Server.Address);

    private bool IsAccountOf(Machine machine) =>
        machine.Account.Length > 0 ? machine.Account == Cloud.Account : machine.Cloud == Cloud.Name;
}
