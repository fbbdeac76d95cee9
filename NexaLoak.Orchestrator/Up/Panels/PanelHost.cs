using NexaLoak.Orchestrator.Compatibility.Panels;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>One entry of a panel's subscriptions, which becomes a client path.</summary>
/// <param name="Inbound">The tag of its inbound.</param>
/// <param name="Number">Its position among that inbound's entries, from 1.</param>
/// <param name="Links">Its link for each sampled customer. The first is the model for the path.</param>
internal sealed record PanelHost(string Inbound, int Number, (PanelUser User, PanelLink Link)[] Links)
{
    public PanelLink Link => Links[0].Link;

    /// <summary>Whether its address leads to the panel's own server, so that any server of the fleet can take its place.</summary>
    public bool IsOwn { get; init; }

    /// <summary>Whether a setting differs between the links, because the panel draws it from a list or fills in the customer.</summary>
    public bool Varies(Func<PanelLink, string> setting) => Links.DistinctBy(one => setting(one.Link)).Count() > 1;
}
