using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership.Locations;

/// <summary>The command that sets a server's title and country.</summary>
internal static class LocationCommands
{
    public static Transition Edit(FleetData fleet, EditServer edit)
    {
        if (!fleet.Nodes.TryGetValue(edit.Name, out FleetNode? node))
        {
            return Transition.NotFound(fleet, ServerNameError.Explain(fleet, edit.Name));
        }

        if (edit.Title.Length > FleetLimits.ServerTitleLength || !FleetRules.IsText(edit.Title))
        {
            return Transition.Invalid(fleet, $"A title must be one line of at most {FleetLimits.ServerTitleLength} characters.");
        }

        if (edit.Country.Length > 0 && !CountryCodes.IsCode(edit.Country))
        {
            return Transition.Invalid(fleet, "A country code must be two letters, such as de.");
        }

        var location = new AssignedLocation(
            edit.HasTitle ? edit.Title : node.Title,
            edit.HasCountry ? edit.Country : node.Assigned.Country
        );
        return Transition.Accepted(fleet with { Nodes = fleet.Nodes.SetItem(node.Name, node.WithLocation(location)) });
    }
}
