using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.ControlChannel;

/// <summary>The zones in which a voter keeps the records of the <see cref="MeetingPlace"/>. Thread-safe.</summary>
internal sealed class MeetingZones(FleetState state, NodeDescription self, IDnsZones zones)
{
    private volatile Tuple<string, string>? _lastLookup;

    /// <summary>
    /// The zone of the main name. The configured zone follows until the fleet has left it, for servers that have missed the move.
    /// </summary>
    /// <exception cref="DnsException">The provider does not show the main name's zone.</exception>
    public async Task<string[]> ListAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        string name = fleet.MainName(self.Domain);
        if (DomainName.IsWithin(name, self.Zone))
        {
            return [self.Zone];
        }

        if (_lastLookup is not var (known, zone) || known != name)
        {
            zone = (await zones.ReadZoneAsync(name, cancellationToken)).Name;
            _lastLookup = Tuple.Create(name, zone);
        }

        return fleet.HasLeftZone(self.Zone) ? [zone] : [zone, self.Zone];
    }
}
