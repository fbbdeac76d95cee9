namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Somebody whom the VPN services let in.</summary>
/// <param name="Id">By which UUID: a user may have two for a while.</param>
/// <param name="User">Who it is.</param>
internal sealed record ServedUser(string Id, FleetUser User)
{
    /// <summary>A text that changes with any credential or link setting. It is the UUID for a user who has no others.</summary>
    public string Credentials => (Own is ("", "", "") ? Id : string.Join('\n', Id, Own.Vmess, Own.Trojan, Own.Shadowsocks)) + LinkSettings.Text;

    /// <summary>The flow and cipher that belong to the UUID.</summary>
    public LinkSettings LinkSettings => Id == User.Id ? User.LinkSettings : User.LastLinkSettings;

    private (string Vmess, string Trojan, string Shadowsocks) Own =>
        Id == User.Id
            ? (User.VmessId, User.TrojanPassword, User.ShadowsocksPassword)
            : (User.LastVmessId, User.LastTrojanPassword, User.LastShadowsocksPassword);

    /// <summary>The UUID or password for a protocol, whose name is in lower case.</summary>
    public string CredentialFor(string protocol)
    {
        string own = protocol switch
        {
            "vmess" => Own.Vmess,
            "trojan" => Own.Trojan,
            "shadowsocks" => Own.Shadowsocks,
            _ => "",
        };
        return own.Length > 0 ? own : Id;
    }
}
