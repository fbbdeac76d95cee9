namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The API's writes that <see cref="DrawnOperations"/> leaves out, and why.</summary>
internal static class ExemptOperations
{
    public static IEnumerable<(string Id, string Reason)> All =>
        [
            .. Because(
                "A fault kind or an operator's chore sends its command, or calls its service.",
                "createUser deleteUser removeServer createOrder scaleFleet setCloudConfig setObserverConfig createJoinToken confirmServers",
                "confirmBan clearBan resumeProvisioning allowDeletions deleteCloudServer forgetCloudServer startUpgrade finishUpgrade",
                "enableEntryServer disableEntryServer pinEngine installEngineFile installEngineRelease issueCertificate",
                "stopCertificateRenewal takeOver setServerAddresses addSpareAddress removeSpareAddress"
            ),
            .. Because(
                "No link, URL, record or engine config depends on it.",
                "setAlertConfig testAlertConfig muteAlerts createToken deleteToken createLoginLink logIn setBackupSchedule setWebhook",
                "deleteWebhook createAnnouncement withdrawAnnouncement updateBranding runSpeedTest createProbe deleteProbe testCloud",
                "dismissAdvice renameUser uploadVpnFile recordBackupCopy testLinks"
            ),
            .. Because("The simulation runs no site.", "setAdminName enableDashboard disableDashboard logOut"),
            .. Because(
                "It edits a part of a config.",
                "setTelegramBot setCloudAccount deleteCloudAccount createBackupKey updateBackupSchedule importCertificate"
            ),
            .. Because("The runs with a leaker call it.", "updateContainment updateSuspect"),
            .. Because("It only changes the expiry, the quota or the usage.", "extendUser resetUserUsage"),
            .. Because("The simulated users buy nothing. PurchaseYearTests draws it.", "createPlan updatePlan deletePlan undoPurchase"),
            .. Because("It replaces the credentials that identify users in the simulation's own record.", "rotateUserLinks importUsers"),
            .. Because("The simulated users have no device limit.", "removeUserDevice setDevicePolicy"),
            .. Because("The simulated engines cannot be stopped by hand.", "startVpnService stopVpnService"),
            .. Because("The operator calls it when a finding advises it.", "restartVpnService keepCloudServer"),
            .. Because("The simulated DNS provider has no proxy and no foreign records.", "setCdnName adoptDnsRecords"),
            .. Because("The simulated regions have no country.", "updateCountry deleteCountry"),
            .. Because(
                "The simulation has no mesh or NAT.",
                "enableMesh disableMesh updateMeshSettings setMeshCost setMeshLatency setMeshRoutes sendMeshMessage setEtherGuardConfig",
                "createExternalPeer moveExternalPeer deleteExternalPeer requestRelays setPublicAddress"
            ),
        ];

    private static IEnumerable<(string Id, string Reason)> Because(string reason, params string[] ids) =>
        ids.SelectMany(line => line.Split(' ')).Select(id => (id, reason));
}
