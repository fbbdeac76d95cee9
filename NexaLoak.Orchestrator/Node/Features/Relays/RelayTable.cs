using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Relays;

/// <summary>Tells an operator who leads users on to whom.</summary>
internal static class RelayTable
{
    /// <summary>A line for each relay, and who else could lead.</summary>
    public static string Of(FleetData fleet)
    {
        var text = new StringBuilder();
        foreach (Relay relay in fleet.Relays.Relays.Values)
        {
            string ports = string.Join(", ", relay.Ports.Select(port => string.Create(CultureInfo.InvariantCulture, $"{relay.EntryAddress}:{port.Public} to port {port.Target}")));
            text.Append(CultureInfo.InvariantCulture, $"{relay.Exit} through {relay.Entry}  {WordFor(relay.State)}  {ports}{(relay.Trouble.Length > 0 ? $"  {relay.Trouble}" : "")}\n");
        }

        string[] idle = [.. fleet.Relays.Entries.Where(entry => fleet.Relays.Relays.Values.All(relay => relay.Entry != entry))];
        return text.Append(
            fleet.Relays.Entries.IsEmpty ? "No server is a relay. Enable one with 'nexaloak servers relays enable NAME'."
            : idle.Length > 0 ? $"Idle relays: {Fleet.Monitoring.Summary.Words.List(idle)}." : "").ToString().TrimEnd();
    }

    /// <summary>The same for programs.</summary>
    public static JsonNode ToJson(FleetData fleet) => new JsonObject
    {
        ["entries"] = new JsonArray([.. fleet.Relays.Entries.Select(entry => JsonValue.Create(entry))]),
        ["relays"] = new JsonArray(
        [
            .. fleet.Relays.Relays.Values.Select(relay => new JsonObject
            {
                ["server"] = relay.Exit,
                ["through"] = relay.Entry,
                ["state"] = WordFor(relay.State),
                ["address"] = relay.EntryAddress,
                ["ports"] = new JsonArray([.. relay.Ports.Select(port => new JsonObject { ["port"] = port.Public, ["leadsTo"] = port.Target })]),
                ["isReverse"] = relay.IsReverse,
                ["trouble"] = relay.Trouble,
            }),
        ]),
    };

    private static string WordFor(RelayState state) => state switch { RelayState.Open => "open", RelayState.Shut => "shut", _ => "new" };
}
