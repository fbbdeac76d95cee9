using NexaLoak.Orchestrator.Fleet.Mesh;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds words for how the mesh is.</summary>
internal static class MeshReview
{
    /// <summary>One line; empty for a fleet without a mesh.</summary>
    public static string Describe(FleetData fleet)
    {
        if (!fleet.Mesh.IsOn)
        {
            return "";
        }

        int connected = fleet.Mesh.Members.Values.Count(member => !member.Links.IsEmpty);
        string ways = fleet.Mesh.Ways.Detours.Length switch
        {
            0 => "all routes are direct",
            1 => "1 route is indirect",
            var detours => $"{detours} routes are indirect",
        };
        return $"{connected} of {fleet.Nodes.Values.Count(node => fleet.Server(node).RunsEngine)} servers are connected; {ways}";
    }

    /// <summary>Names the servers that can't take part, in one finding for each cause.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet)
    {
        (string Name, string Trouble)[] without =
        [
            .. from node in fleet.Nodes.Values
               let trouble = fleet.Mesh.Members.GetValueOrDefault(node.RaftId, MeshMember.Unknown).Trouble
               where trouble.Length > 0 && fleet.Server(node).RunsEngine
               select (node.Name, trouble),
        ];
        foreach (IGrouping<string, string> cause in without.GroupBy(one => one.Trouble, one => one.Name))
        {
            Message names = Message.List([.. cause]);
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("not_in_mesh", $"{names:servers} {(cause.Count() == 1 ? "is" : "are")} not in the mesh"), 0,
                $"{names}: {Words.Sentence(cause.Key)}",
                Message.Of("fix_mesh", $"Fix the error on {names:servers}, or disable the mesh with {Advised.DisableMesh():disable}."));
        }
    }
}
