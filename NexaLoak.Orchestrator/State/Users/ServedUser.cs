namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Somebody whom the VPN services let in.</summary>
/// <param name="Id">By which UUID: a user may have two for a while.</param>
/// <param name="User">Who it is.</param>
internal sealed record ServedUser(string Id, FleetUser User)
{
    /// <summary>A text that changes with any credential or link setting. It is the UUID for a user who has no others.</summary>
    public string Credentials => (Own == ProtocolCredentials.None ? Id : Own.TextWith(Id)) + LinkSettings.Text;

    /// <summary>The flow and cipher that belong to the UUID.</summary>
    public LinkSettings LinkSettings => Id == User.Id ? User.LinkSettings : User.LastLinkSettings;

    private ProtocolCredentials Own => Id == User.Id ? User.Credentials : User.LastCredentials;

    /// <summary>The UUID or password for a protocol, whose name is in lower case.</summary>
    public string CredentialFor(string protocol) => Own.For(protocol, Id);
}
