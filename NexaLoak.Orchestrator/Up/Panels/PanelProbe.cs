namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>A link or a subscription URL that is tested before and after the handover.</summary>
/// <param name="Name">Its name in messages.</param>
/// <param name="Link">The link or the URL.</param>
/// <param name="Replaces">For a link of the fleet, the panel's that an update replaces with it. If that works, this one must too.</param>
internal sealed record PanelProbe(string Name, string Link, string? Replaces = null)
{
    public bool IsVpnLink => !Link.StartsWith("http", StringComparison.Ordinal);
}
