using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Compatibility.P2prc;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>Keeps <see cref="RelayLists"/> as files in the data folder while there are relays.</summary>
internal sealed class RelayFiles(
    string folder, FleetState state, OwnSightings sightings, TimeProvider time, ILogger<RelayFiles> logger)
    : Controller(time, logger)
{
    // Response times change constantly, and are refreshed only this often.
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true };

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.OnChange(state, fleet => fleet.Relays, Interval);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        if (fleet.Relays.ToRecord() is not null)
        {
            Write("reverse_proxy_server.json", RelayLists.Servers(fleet, sightings.Responses));
            Write("reverse_proxy_mapping.json", RelayLists.Mappings(fleet));
            Write("ip_table.json", RelayLists.Addresses(fleet, sightings.Responses));
        }

        return Task.CompletedTask;
    }

    private void Write(string name, JsonNode content) => PrivateFile.Replace(Path.Combine(folder, name), content.ToJsonString(Readable) + "\n");
}
