using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Mesh.Static;

/// <summary>The command by which an operator gives the mesh its ways by hand.</summary>
internal static class StaticWays
{
    /// <summary>Takes them, unless packets would go in circles.</summary>
    public static Transition Set(FleetData fleet, SetNextHops hops)
    {
        if (!fleet.Mesh.Settings.IsStatic)
        {
            return Transition.Refused(fleet, "The fleet looks for the mesh's ways itself. Have it stop that first: 'nexaloak mesh set StaticMode=on'.");
        }

        Transition next = MeshCommands.SetWays(fleet, new SetWays { Detours = { hops.Detours } });
        MeshWays ways = next.Fleet.Mesh.Ways;
        return next.Reply.Accepted && ways.Detours.FirstOrDefault(detour => !ways.Path(detour.From, detour.To).Contains(detour.To)) is { } circle
            ? Transition.Invalid(fleet, $"By this table packets from {NameOf(fleet, circle.From)} to {NameOf(fleet, circle.To)} would go in circles. Correct the table.")
            : next;
    }

    private static string NameOf(FleetData fleet, ulong raftId) => fleet.NodeByRaftId(raftId)!.Name;
}
