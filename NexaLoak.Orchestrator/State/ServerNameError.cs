using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>The error for a name that no server has.</summary>
internal static class ServerNameError
{
    /// <summary>Names the server that was probably meant: people also type its address, or capitals.</summary>
    public static Message Explain(FleetData fleet, string typed)
    {
        FleetNode? meant = fleet.Nodes.Values.FirstOrDefault(node =>
            node.Address == typed.Split('@')[^1] || node.Name.Equals(typed, StringComparison.OrdinalIgnoreCase)
        );
        string hint = meant is null ? "'nexaloak servers list' lists all." : $"Did you mean {meant.Name}?";
        return Message.Of("no_server", $"The fleet has no server {FleetRules.ToText(typed):server}. {hint}");
    }
}
