namespace NexaLoak.Orchestrator;

/// <summary>
/// What a finding can advise, as an argument of its message. The text is the quoted command, and the dashboard shows the operation's
/// control in its place.
/// </summary>
internal static class Advised
{
    // The operator chooses the server.
    private const string AnyServer = "NAME";

    public static Message ShowStatus() => Command("getStatus", "status");

    public static Message ShowLog(string name) => Command("getServerLog", $"servers logs {name}", ("name", name));

    public static Message CountHardwareIds() => Command("setDevicePolicy", "users devices mode count");

    public static Message JoinServer() => Command("createJoinToken", "servers join-token");

    public static Message JoinEntryServer() => Command("createJoinToken", "servers join-token --entry", ("entry", "true"));

    public static Message OrderServer() => Command("createOrder", "servers provision");

    public static Message ReplaceServer(string replaces = AnyServer) =>
        Command("createOrder", $"servers replace {replaces}", ("replaces", replaces));

    public static Message Drain(string name) => Command("drainServer", $"servers drain {name}", ("name", name));

    public static Message Undrain(string name) => Command("undrainServer", $"servers undrain {name}", ("name", name));

    public static Message RemoveServer(string name = AnyServer) => Command("removeServer", $"servers remove {name}", ("name", name));

    public static Message RemoveSeized(string name = AnyServer) =>
        Command("removeServer", $"servers remove {name} --seized", ("name", name), ("seized", "true"));

    public static Message ConfirmServers() => Command("confirmServers", "servers confirm");

    public static Message CorrectAddress() => Command("setServerAddresses", "servers address set");

    public static Message SetAddress(string name = AnyServer) =>
        Command("setServerAddresses", $"servers address set {name}=ADDRESS", ("name", name));

    public static Message SetAddresses() => Command("setServerAddresses", "servers address set NAME=ADDRESS ...");

    public static Message ListSpares(string name) => Command("listSpareAddresses", "servers address spare list", ("name", name));

    public static Message AddSpare() => Command("addSpareAddress", "servers address spare add NAME ADDRESS");

    public static Message RemoveSpare(string name) =>
        Command("removeSpareAddress", $"servers address spare remove {name} ADDRESS", ("name", name));

    public static Message EnableRelay(string name = AnyServer) =>
        Command("enableRelayServer", $"servers relays enable {name}", ("name", name));

    public static Message DisableRelay(string name) => Command("disableRelayServer", $"servers relays disable {name}", ("name", name));

    public static Message ListBans() => Command("listBans", "bans list");

    public static Message ConfirmBan(string name = AnyServer) => Command("confirmBan", $"bans confirm {name}", ("name", name));

    public static Message ClearBan(string name = AnyServer) => Command("clearBan", $"bans clear {name}", ("name", name));

    public static Message ListObservers() => Command("listObservers", "bans observers");

    public static Message SetObservers() => Command("setObserverConfig", "bans observers set FILE");

    public static Message AddProbe() => Command("createProbe", "bans probes add NAME");

    public static Message RemoveProbe(string name) => Command("deleteProbe", $"bans probes remove {name}", ("name", name));

    public static Message EnableContainment() => Command("updateContainment", "bans containment enable");

    public static Message AllowDomain() => Command("updateContainment", "bans containment enable --allow-domain");

    public static Message AllowAddresses() => Command("updateContainment", "bans containment enable --addresses-per-day N");

    public static Message ListSuspects() => Command("listSuspects", "bans containment suspects");

    public static Message ShowClouds() => Command("getClouds", "clouds");

    public static Message ConfigureClouds() => Command("setCloudConfig", "clouds set FILE");

    public static Message ResumeClouds() => Command("resumeProvisioning", "clouds resume");

    public static Message KeepCloudServer(string server) => Command("keepCloudServer", $"clouds keep {server}", ("server", server));

    public static Message DeleteCloudServer(string server) => Command("deleteCloudServer", $"clouds delete {server}", ("server", server));

    public static Message ForgetCloudServer(string server) => Command("forgetCloudServer", $"clouds forget {server}", ("server", server));

    public static Message AddName() => Command("setDnsName", "dns add");

    public static Message UseName() => Command("setDnsName", "dns use NAME", ("primary", "true"));

    public static Message RetireName() => Command("retireDnsName", "dns remove");

    public static Message AdoptRecords() => Command("adoptDnsRecords", "dns adopt");

    public static Message CheckCertificate() => Command("getCertificate", "dns certificate");

    public static Message IssueCertificate() => Command("issueCertificate", "dns certificate enable --agree");

    public static Message RemoveCountry(string country) =>
        Command("deleteCountry", $"dns countries remove {country}", ("country", country));

    public static Message StartVpn(string name) => Command("startVpnService", $"vpn start {name}", ("name", name));

    public static Message RestartVpn(string name) => Command("restartVpnService", $"vpn restart {name}", ("name", name));

    public static Message EditConfig() => Command("setVpnTemplate", "vpn set");

    public static Message SetConfig() => Command("setVpnTemplate", "vpn set FILE");

    public static Message CreateExample() => Command("applyVpnPreset", "vpn example > service.json");

    public static Message SetExample() => Command("setVpnTemplate", "vpn set service.json");

    public static Message ImitateSite() => Command("applyVpnPreset", "vpn preset reality --target HOST");

    public static Message AddReserves() => Command("addVpnReserves", "vpn paths add-reserves");

    public static Message RemovePath(string id) => Command("removeVpnPath", $"vpn paths remove {id}", ("id", id));

    public static Message RevertConfig() => Command("rollBackVpnTemplate", "vpn rollback");

    public static Message CancelRollout() => Command("cancelVpnRollout", "vpn rollout cancel");

    public static Message ForceRollout() => Command("forceVpnRollout", "vpn rollout force");

    public static Message ShowEngine() => Command("getEngine", "vpn engine");

    public static Message PinEngine(string name) => Command("pinEngine", $"vpn engine use \"{name}\"", ("name", name));

    public static Message RotateKey() => Command("rotateRealityKey", "vpn key rotate");

    public static Message ImportKey() => Command("importRealityKey", "vpn key import --file FILE");

    public static Message ListUsers() => Command("listUsers", "users list");

    public static Message ShowUser() => Command("getUser", "users show NAME");

    public static Message ChangeUsers() => Command("changeUsers", "users bulk edit");

    public static Message PreviewRotation() =>
        Command("changeUsers", "users bulk rotate-links --exposed --grace-days 7 --dry-run", ("exposed", "true"), ("graceDays", "7"));

    public static Message RevokeExposedLinks() =>
        Command("changeUsers", "users bulk rotate-links --exposed --grace-days 0", ("exposed", "true"), ("graceDays", "0"));

    public static Message Announce() => Command("createAnnouncement", "announcements add TEXT");

    public static Message DisableMesh() => Command("disableMesh", "mesh disable");

    public static Message EnableMesh() => Command("enableMesh", "mesh enable");

    public static Message RemovePeer(string name) => Command("deleteExternalPeer", $"mesh guests remove {name}", ("name", name));

    public static Message ConfigureManageApi() => Command("setEtherGuardConfig", "mesh manage FILE");

    public static Message ConfigureAlerts() => Command("setAlertConfig", "alerts set FILE");

    public static Message TurnOnBackups() => Command("createBackupKey", "backup schedule --public-key PUBLIC_KEY");

    public static Message ExportUsers() => Command("exportUsers", "users export users.json");

    public static Message SaveBackup() => Command("downloadBackup", "backup save FILE");

    public static Message SendBackups() => Command("updateBackupSchedule", "backup schedule --telegram CHAT");

    public static Message SetBackupTarget() => Command("updateBackupSchedule", "backup schedule --upload URL");

    public static Message RemoveSecret(string name) => Command("deleteSecret", $"secrets remove {name}", ("name", name));

    public static Message SetSecret(string name) => Command("setSecret", $"secrets set {name}", ("name", name));

    public static Message ConfirmRecoveryCopy() =>
        Command("setSecret", "backup recovery-saved", ("name", "recovery-saved"), ("value", "yes"));

    public static Message ShowAuditLog() => Command("listAuditEntries", "admin audit");

    public static Message ListWebhooks() => Command("listWebhooks", "admin webhooks list");

    public static Message SetWebhook() => Command("setWebhook", "admin webhooks set NAME URL");

    public static Message Upgrade() => Command("startUpgrade", "upgrade");

    public static Message InstallPackage() => Command("startUpgrade", "upgrade PACKAGE");

    public static Message FinishUpgrade() => Command("finishUpgrade", "upgrade finish");

    /// <summary>It has no text, because its finding says it in words. The dashboard adds the button after them.</summary>
    public static Message RestartVpn(IReadOnlyList<string> servers) =>
        Create("restartVpnService", "", [("name", servers is [var only] ? only : AnyServer)]);

    private static Message Command(string operation, string command, params (string Name, string Value)[] fields) =>
        Create(operation, $"'nexaloak {command}'", fields);

    private static Message Create(string operation, string text, (string Name, string Value)[] fields) =>
        new(
            text,
            Args: fields.ToDictionary(field => field.Name, field => new Message(field.Value == AnyServer ? "" : field.Value)),
            Operation: operation
        );
}
