using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Reads out of the fleet's document what the services speak.</summary>
internal sealed class ServedPort(FleetState state) : IServedPort
{
    /// <inheritdoc/>
    public bool IsTls => Doors() is not { Length: > 0 } doors || doors.Any(PageFallback.IsTls);

    /// <inheritdoc/>
    public bool HasPage => Doors() is { Length: > 0 };

    // Null while there is no document that can be read.
    private JsonObject[]? Doors()
    {
        try
        {
            return [.. OperatorDocument.Parse(state.View.Fleet.Vpn.Text, "the document").ToJson().Items("inbounds").OfType<JsonObject>().Where(PageFallback.CanHave)];
        }
        catch (OperatorException)
        {
            return null;
        }
    }
}
