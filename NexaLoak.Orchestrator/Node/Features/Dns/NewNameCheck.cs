using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>Refuses a new name that another service uses, or that is in no zone of the account.</summary>
internal sealed class NewNameCheck(IServiceDomains domains)
{
    /// <summary>Lists the name's records. The state machine checks the name's form, and whether the fleet already uses it.</summary>
    /// <returns>A warning if the provider cannot be asked; otherwise <c>null</c>.</returns>
    /// <exception cref="OperatorException">The name is refused.</exception>
    public async Task<string?> RequireAsync(FleetData fleet, string name, CancellationToken cancellationToken)
    {
        if (!DomainName.IsValid(name) || fleet.Names.IsKnown(name))
        {
            return null;
        }

        try
        {
            IReadOnlyList<DomainRecord> records = await domains.FindProxied(name).ListAsync(cancellationToken);
            return records.FirstOrDefault(record => record.Owner is null && fleet.NodeByRecord(record.Address) is null) is { } foreign
                ? throw OperatorException.Invalid(
                    $"{name} already points to {foreign.Address}, and its visitors would also be sent to the VPN servers. "
                        + "Choose a name that is not in use, or delete that record if nothing uses it."
                )
                : null;
        }
        catch (DnsException error) when (error.Failure == DnsFailure.NotFound)
        {
            throw OperatorException.Invalid(
                $"Cloudflare shows the token no single zone for {name}. Check the spelling, and that the token may read and edit that zone."
            );
        }
        catch (DnsException error)
        {
            return $"The fleet could not check whether {name} is in use. {error.Message}";
        }
    }
}
