namespace NexaLoak.Orchestrator.Fleet.Secrets;

/// <summary>The secrets that nexaloak itself uses.</summary>
internal static class SecretNames
{
    /// <summary>Cloudflare's API token.</summary>
    public const string Cloudflare = "cloudflare";

    /// <summary>Who looks at the servers from the countries where users are.</summary>
    public const string Observers = "observers";

    /// <summary>The certificates and private keys of the users' names, in PEM. Exit nodes get them too.</summary>
    public const string DomainTls = "domain-tls";

    /// <summary>Certificate and private key of the admin name, in PEM. Only voters get it.</summary>
    public const string AdminTls = "admin-tls";

    /// <summary>The secret path of the admin URL.</summary>
    public const string AdminPath = "admin-path";

    /// <summary>The fleet's REALITY private key. Exit nodes get it too. An operator's secret cannot have this name.</summary>
    public const string RealityKey = "reality_key";

    /// <summary>Prefix of the secret with one VPN config's private values. An operator's secret cannot have it.</summary>
    public const string VpnValuesPrefix = "vpn_values_";

    /// <summary>Where the fleet rents servers, with the tokens for that.</summary>
    public const string Clouds = "clouds";

    /// <summary>What the keys are made of by which new servers are set up. The fleet sets it itself.</summary>
    public const string SetUp = "set-up";

    /// <summary>Whom the fleet tells of its troubles, and who may talk to it.</summary>
    public const string Alerts = "alerts";

    /// <summary>For whom backups are sealed, and how often they are made.</summary>
    public const string Backup = "backup";

    /// <summary>The account at the authority that makes the domain's certificate.</summary>
    public const string Acme = "acme";

    /// <summary>The key by which Marzban signed the addresses of its users' subscriptions.</summary>
    public const string Marzban = "marzban";

    /// <summary>The passwords of the mesh's manage API, and what its guests get in their files.</summary>
    public const string ManageApi = "manage-api";

    /// <summary>Prefix of a record that the named server has the CA's key. The value is the CA's certificate.</summary>
    public const string AuthorityPrefix = "ca-key-on-";

    /// <summary>A record that the operator has a copy of the recovery file off the servers. Its value means nothing.</summary>
    public const string RecoverySaved = "recovery-saved";

    /// <summary>The name of the <see cref="AuthorityPrefix"/> record for a server.</summary>
    public static string AuthorityOn(string server) => string.Concat((AuthorityPrefix + server).Take(FleetLimits.NameLength));

    /// <summary>Whether it has the <see cref="VpnValuesPrefix"/>.</summary>
    public static bool HoldsVpnValues(string name) => name.StartsWith(VpnValuesPrefix, StringComparison.Ordinal);

    /// <summary>Whether it holds keys by which another panel signed subscription URLs, one on each line.</summary>
    public static bool IsPanelKey(string name) => name == Marzban || name.StartsWith("panel-", StringComparison.Ordinal);
}
