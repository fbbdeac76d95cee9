using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>One customer's subscription, as a list of links.</summary>
/// <param name="Url">Its URL at the panel's own listener.</param>
/// <param name="Users">The users who have that URL. Older versions of 3x-ui have one for each inbound of a customer.</param>
/// <param name="Answer">The panel's answer.</param>
internal sealed record PanelSample(string Url, PanelUser[] Users, PanelAnswer Answer)
{
    /// <summary>The users whose credential a link has.</summary>
    public IEnumerable<PanelUser> OwnersOf(PanelLink link) =>
        Users.Where(user =>
            link.Server.Id.Equals(FleetUser.From(user.Record).CredentialFor(link.Server.CredentialKind), StringComparison.OrdinalIgnoreCase)
        );
}
