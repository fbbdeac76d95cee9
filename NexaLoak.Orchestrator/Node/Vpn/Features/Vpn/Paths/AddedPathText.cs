using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Paths;

/// <summary>Tells the operator who gets new paths, what they need, and how to undo them. A pure function.</summary>
internal static class AddedPathText
{
    /// <summary>The lines. They name the IDs, because the list of paths has them only after the rollout.</summary>
    public static IEnumerable<string> Of(OfferedLink[] added)
    {
        foreach (OfferedLink link in added)
        {
            string[] cores = [.. ClientCore.All.Where(core => core.CanUse(link.Server!)).Select(core => core.Name)];
            yield return $"New path of the inbound {link.Inbound}{(cores.Length > 0 ? $", for {Words.List(cores)} apps" : "")}. "
                + $"To undo it, run 'nexaloak vpn paths remove {link.Path.ToId()}'.";
        }

        foreach (ClientCore core in ClientCore.All.Where(core => added.Length > 0 && !added.Any(link => core.CanUse(link.Server!))))
        {
            yield return $"{core.Name} apps do not get it: {core.WhyNot(added[0].Server!)}.";
        }

        if (Array.Find(added, link => link.Path is { Port: not null, Address: null })?.Path.Port is { } port)
        {
            yield return $"This does not make the engine listen on port {port}: each server needs your own proxy there. "
                + $"To serve that port without one, remove the path and run 'nexaloak vpn paths add-reserves --port {port}'.";
        }
    }
}
