using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Dashboard;
using NexaLoak.Orchestrator.Features.Access;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Features.ControlChannel.Voter;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Features.Membership.Leaving;
using NexaLoak.Orchestrator.Features.Membership.Locations;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Features.Upgrades;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Sealing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Api.Tours;

internal sealed class FleetTour : ITour
{
    private const string N1 = """{ "name": "n1" }""";
    private const string Unknown = """{ "name": "n9" }""";
    private const string Shop = """{ "name": "shop" }""";
    private const string Invalid = "400 invalid_request";
    private const string NotFound = "404 not_found";
    private const string Conflict = "409 conflict";

    public IEnumerable<TourStep> Steps(EmbeddedFleet fleet) =>
        Servers(fleet).Concat(Tokens()).Concat(Logins()).Concat(Secrets()).Concat(Backups(fleet)).Concat(Upgrades(fleet));

    private static TourStep[] Servers(EmbeddedFleet fleet) =>
        [
            new(StatusOperations.GetStatus) { Contains = "\"leader\":\"n1\"" },
            new(StatusOperations.ListServers) { Contains = "\"total\":1" },
            new(StatusOperations.ListServers, """{ "limit": 0 }""", Invalid),
            new(StatusOperations.GetServer, Unknown, NotFound),
            new(StatusOperations.StreamEvents),
            new(DashboardStream.Operation),
            new(LeavingOperations.Drain, N1) { Contains = "\"drained\":true" },
            new(LeavingOperations.Drain, Unknown, NotFound),
            new(StatusOperations.GetServer, N1) { Contains = "\"state\":\"drained\"" },
            new(LeavingOperations.Undrain, N1) { Contains = "\"drained\":false" },
            new(LeavingOperations.Undrain, Unknown, NotFound),
            new(LocationOperations.Update, """{ "name": "n1", "title": "Bonn", "country": "Germany" }"""),
            new(StatusOperations.GetServer, N1) { Contains = "\"title\":\"Bonn\"" },
            new(LocationOperations.Update, """{ "name": "n1", "title": null }""") { Contains = "\"title\":null,\"country\":\"de\"" },
            new(LocationOperations.Update, """{ "name": "n1", "country": "" }""") { Contains = "\"country\":null" },
            new(LocationOperations.Update, """{ "name": "n1", "country": "xx" }""", Invalid),
            new(LocationOperations.Update, """{ "name": "n9", "title": "Bonn" }""", NotFound),
            new(LocationOperations.Update, N1, Invalid),
            new(EntryOperations.Enable, N1, Conflict),
            new(EntryOperations.Enable, Unknown, NotFound),
            new(EntryOperations.Disable, N1) { Contains = "\"entry\":false" },
            new(StatusOperations.ListIncidents) { Contains = "\"kind\":\"undrained\"" },
            new(LeavingOperations.Remove, N1, Conflict) { After = () => fleet.State.Membership.Voters.Count == 1 },
            new(LeavingOperations.Remove, Unknown, NotFound),
            new(LeavingOperations.Remove, """{ "name": "n1", "waitSeconds": -1 }""", Invalid),
            new(LogOperations.Get, N1),
            new(LogOperations.Get, Unknown, NotFound),
            new(JoinOperations.CreateToken, """{ "name": "n2", "minutes": 5 }""") { Contains = "\"token\":\"" },
            new(JoinOperations.CreateToken) { IsDryRunOnly = true, Contains = "\"token\":null" },
            new(JoinOperations.CreateToken, N1, "409 already_exists"),
            new(JoinOperations.CreateToken, """{ "minutes": -2147483648 }""", Invalid),
            new(JoinOperations.CreateToken, """{ "address": "nowhere" }""", Invalid),
        ];

    private static TourStep[] Tokens() =>
        [
            new(AccessOperations.CreateToken, """{ "name": "shop", "scopes": ["users"], "validDays": 1 }""")
            {
                Contains = "\"token\":\"nexaloak_",
            },
            new(AccessOperations.CreateToken, Shop) { IsDryRunOnly = true, Contains = "\"token\":null" },
            new(AccessOperations.CreateToken, """{ "name": "shop", "scopes": [] }""", Invalid),
            new(AccessOperations.CreateToken, """{ "name": "shop", "validDays": 0 }""", Invalid),
            new(AccessOperations.CreateToken, """{ "name": "Not A Name" }""", Invalid),
            new(AccessOperations.ListTokens) { Contains = "\"scopes\":[\"read\",\"users\"]" },
            new(AccessOperations.DeleteToken, Shop),
            new(AccessOperations.DeleteToken, Shop, NotFound),
            new(AccessOperations.GetCaller) { Contains = "\"name\":\"test\"" },
            new(AccessOperations.ListAuditEntries, """{ "securityEvent": true }""") { Contains = "deleteToken (name=shop)" },
            new(AccessOperations.ListAuditEntries, """{ "securityEvent": false }""") { Contains = "\"total\":5," },
            new(AccessOperations.ListAuditEntries) { Contains = "updateServer (name=n1, title=Bonn, country=Germany)" },
        ];

    private static IEnumerable<TourStep> Logins()
    {
        yield return new(AccessOperations.CreateLoginLink) { IsDryRunOnly = true, Contains = "\"code\":null" };
        var link = new TourStep(AccessOperations.CreateLoginLink);
        yield return link;
        string code = $$"""{ "code": "{{link.Reply!.Json["code"]}}" }""";
        yield return new(AccessOperations.LogIn, code) { IsDryRunOnly = true, Contains = "\"token\":null" };
        yield return new(AccessOperations.LogIn, code) { Contains = "\"token\":\"nexaloak_" };
        yield return new(AccessOperations.LogIn, code, "401 unauthorized");
        yield return new(AccessOperations.CreateLoginLink, """{ "name": "Not A Name" }""", Invalid);
        yield return new(AccessOperations.LogOut);
    }

    private static TourStep[] Secrets() =>
        [
            new(SecretOperations.Set, """{ "name": "shop", "value": "hidden" }""") { Contains = "\"updatedBy\":\"test\"" },
            new(SecretOperations.Set, """{ "name": "shop", "value": "" }""", Invalid),
            new(SecretOperations.Set, """{ "name": "Not A Name", "value": "hidden" }""", Invalid),
            new(SecretOperations.Set, """{ "name": "domain-tls", "value": "no PEM" }""", Invalid),
            new(SecretOperations.List) { Contains = "\"name\":\"shop\"" },
            new(AccessOperations.ListAuditEntries) { Contains = "setSecret (name=shop)" },
            new(SecretOperations.Delete, Shop),
            new(SecretOperations.Delete, Shop, NotFound),
        ];

    private static TourStep[] Backups(EmbeddedFleet fleet)
    {
        var plan = new JsonObject { ["key"] = BackupFile.MakeKey(Path.Combine(fleet.Files.Data, "backup.key")), ["keep"] = 3 };
        return
        [
            new(BackupOperations.Download, Error: Conflict),
            new(BackupOperations.SetSchedule, """{ "content": "{}" }""", Invalid),
            new(BackupOperations.SetSchedule, new JsonObject { ["content"] = plan.ToJsonString() }.ToJsonString())
            {
                Contains = "\"keep\":3",
            },
            new(BackupOperations.Download),
            new(AccessOperations.ListAuditEntries, """{ "securityEvent": true }""") { Contains = "downloadBackup" },
            new(BackupOperations.GetCopy) { Contains = "\"copiedAt\":null" },
            new(BackupOperations.RecordCopy, """{ "revision": -1 }""", Invalid),
            new(BackupOperations.RecordCopy, """{ "revision": 1 }""") { Contains = "\"destination\":\"operator\"" },
            new(BackupOperations.ConfirmServers) { Contains = "\"all\":true" },
            new(BackupOperations.ConfirmServers, Unknown, NotFound),
        ];
    }

    // No server has the package's architecture, so none installs it.
    private static IEnumerable<TourStep> Upgrades(EmbeddedFleet fleet)
    {
        const string Package = """{ "version": "9.0.0", "architecture": "none" }""";
        byte[] content = Encoding.UTF8.GetBytes("package");
        yield return new(UpgradeOperations.Get) { Contains = "\"state\":\"none\"" };
        yield return new(UpgradeOperations.Finish, Error: Conflict);
        yield return new(UpgradeOperations.Start, Package) { Upload = content, IsDryRunOnly = true };
        Assert.That(Directory.GetFiles(fleet.Files.Data, "*.deb", SearchOption.AllDirectories), Is.Empty, "a dry run stores no package");
        yield return new(UpgradeOperations.Start, """{ "version": "", "architecture": "none" }""", Invalid) { Upload = content };
        yield return new(UpgradeOperations.Start, Package)
        {
            Upload = content,
            After = () => fleet.State.Nodes["n1"].Profile.Architecture.Length > 0,
            Contains = "\"version\":\"9.0.0\"",
        };
        yield return new(UpgradeOperations.Get)
        {
            After = () => fleet.State.Rollout is { State: RolloutState.Installed },
            Contains = "awaiting_finish",
        };
        yield return new(UpgradeOperations.Finish) { Contains = "\"activated\":true" };
    }
}
