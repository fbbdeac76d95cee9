using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Monitoring;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Api.Tours;

/// <summary>What the dashboard's forms do for a new fleet. The bot and the provider have a loopback port that nothing listens on.</summary>
internal sealed class SetupTour : ITour
{
    private const string Invalid = "400 invalid_request";
    private const string NotFound = "404 not_found";

    private readonly string _nowhere = $"http://127.0.0.1:{Alone.FreePort()}/";

    public IEnumerable<TourStep> Steps(EmbeddedFleet fleet) =>
        Backups(fleet).Concat(Alerts(fleet)).Concat(Clouds(fleet)).Concat(Users(fleet));

    private static string Content(string text) => new JsonObject { ["content"] = text }.ToJsonString();

    private static string Stored(EmbeddedFleet fleet, string name) => fleet.ServicesOf(0).GetRequiredService<IFleetSecrets>().Read(name)!;

    private static TourStep[] Backups(EmbeddedFleet fleet) =>
        [
            new(DnsOperations.ListNames) { After = () => !fleet.State.Names.Served.IsEmpty, Contains = "\"state\":\"primary\"" },
            new(SetupOperations.Get) { Contains = """{"id":"backup","done":false}""" },
            new(BackupOperations.GetSchedule, Error: NotFound),
            new(BackupOperations.CreateKey) { IsDryRunOnly = true, Contains = "\"key\":null" },
            new(BackupOperations.CreateKey) { Contains = "BEGIN PRIVATE KEY" },
            new(BackupOperations.CreateKey, Error: "409 already_exists"),
            new(BackupOperations.GetSchedule) { Contains = "\"everyHours\":24" },
            new(BackupOperations.Download),
            new(SetupOperations.Get) { Contains = """{"id":"backup","done":true}""" },
            new(BackupOperations.UpdateSchedule, """{ "keep": 30 }""") { Contains = "\"keep\":30" },
        ];

    private IEnumerable<TourStep> Alerts(EmbeddedFleet fleet)
    {
        yield return new(AlertOperations.GetConfig) { Contains = "\"channels\":[]" };
        yield return new(AlertOperations.SetTelegram, """{ "token": "1:a", "accountId": "7" }""") { IsDryRunOnly = true };
        yield return new(AlertOperations.SetTelegram, """{ "token": "1:a", "accountId": "@anna" }""", Invalid);
        yield return new(AlertOperations.SetTelegram, """{ "token": "none", "accountId": "7" }""", Invalid);
        string bot = $$"""{ "token": "1:a", "api": "{{_nowhere}}", "people": [{ "id": 5 }, { "id": 7 }], "tell": [5] }""";
        yield return new(AlertOperations.SetConfig, Content($$"""{ /* kept */ "afterSeconds": 90, "telegram": {{bot}} }"""));
        yield return new(AlertOperations.SetTelegram, """{ "token": "2:b", "accountId": " 7 ", "scopes": ["users"] }""");
        yield return new(AlertOperations.GetConfig) { Contains = """{"channels":["telegram"],"delaySeconds":90,""" };
        Assert.That(
            Stored(fleet, SecretNames.Alerts),
            Does.Contain("2:b").And.Contain("""[{"id":5},{"id":7,"may":"users"}],"tell":[5,7]""")
        );
        yield return new(AlertOperations.SetTelegram, """{ "accountId": "5", "scopes": [] }""")
        {
            Contains = """:[{"id":"7","scopes":["read","users"]}]""",
        };
        Assert.That(Stored(fleet, SecretNames.Alerts), Does.Contain("2:b").And.Contain("""[{"id":7,"may":"users"}],"tell":[7]"""));
    }

    private IEnumerable<TourStep> Clouds(EmbeddedFleet fleet)
    {
        const string Account =
            """{ "name": "own", "provider": "hetzner", "token": "new", "regions": ["hel1"], "maxServers": 2, "maxMonthly": 9 }""";
        string cloud = $$"""{ "name": "own", "hetzner": "old", "regions": ["fsn1"], "api": "{{_nowhere}}" }""";
        yield return new(ProvisioningOperations.DeleteAccount, """{ "name": "own" }""", NotFound);
        yield return new(
            ProvisioningOperations.SetConfig,
            Content($$"""{ "limits": { "servers": 1, "monthly": 5 }, "clouds": [{{cloud}}] }""")
        );
        yield return new(ProvisioningOperations.SetAccount, Account);
        Assert.That(
            DocumentBundle.Parse(Stored(fleet, SecretNames.Clouds)).Document,
            Does.Contain("""{"servers":2,"monthly":9}""").And.Contain("""[{"name":"own","hetzner":"new","regions":["hel1"],"api":""")
        );
        yield return new(ProvisioningOperations.SetAccount, Account.Replace("hetzner", "vultr", StringComparison.Ordinal), "409 conflict");
        yield return new(ProvisioningOperations.SetAccount, Account.Replace("own", "Not A Name", StringComparison.Ordinal), Invalid);
        yield return new(ProvisioningOperations.DeleteAccount, """{ "name": "own" }""");
        Assert.That(Stored(fleet, SecretNames.Clouds), Does.Not.Contain("hetzner"));
    }

    private static TourStep[] Users(EmbeddedFleet fleet) =>
        [
            new(UserOperations.Create, """{ "name": "anna", "enabled": false }""") { Contains = "\"code\":\"user_disabled\"" },
            new(UserOperations.Get, """{ "name": "anna" }""") { Contains = "\"code\":\"no_vpn_config\"" },
            new(UserOperations.GetQrCode, """{ "name": "anna" }""", NotFound),
            new(
                VpnOperations.SetTemplate,
                Content(
                    """{ "inbounds": [{ "port": "${port}", "protocol": "vmess", "settings": { "clients": [{ "id": "${user}" }] } }] }"""
                )
            ),
            new(UserOperations.GetQrCode, """{ "name": "anna" }""") { After = () => fleet.State.Vpn.Version > 0, Contains = "00001111111" },
            new(UserOperations.GetQrCode, """{ "name": "anna", "link": -1 }""", NotFound),
            new(UserOperations.Get, """{ "name": "anna" }""") { Contains = "\"code\":\"user_never_seen\"" },
        ];
}
