using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Transfer;

namespace NexaLoak.Tests.Orchestrator.Api.Tours;

internal sealed class UsersTour : ITour
{
    private const string Anna = """{ "name": "shop/anna" }""";

    public IEnumerable<TourStep> Steps(EmbeddedFleet fleet) =>
        [
            new(
                UserOperations.Create,
                """{ "name": "shop/anna", "quotaBytes": 5, "expiresAt": "2099-01-31T02:00:00+02:00", "groups": ["VIP"] }"""
            )
            {
                Contains = "2099-01-31T00:00:00Z",
            },
            new(UserOperations.Create, Anna, "409 already_exists"),
            new(UserOperations.Create, """{ "name": " " }""", "400 invalid_request"),
            new(UserOperations.Get, Anna) { Contains = """ "groups":["vip"] """.Trim() },
            new(UserOperations.Get, """{ "name": "shop%2Fanna" }""", "404 not_found"),
            new(UserOperations.Update, """{ "name": "shop/anna", "holdSeconds": null, "enabled": false }""") { Contains = "2099-01-31" },
            new(UserOperations.Update, """{ "name": "shop/anna", "quotaBytes": null }""") { Contains = """ "quotaBytes":null """.Trim() },
            new(UserOperations.Update, """{ "name": "bert", "note": "x" }""", "404 not_found"),
            new(UserOperations.List, """{ "state": "disabled", "search": "ANN" }""") { Contains = """ "total":1 """.Trim() },
            new(UserOperations.List, """{ "state": "active" }""") { Contains = """ "total":0 """.Trim() },
            new(UserOperations.Extend, """{ "name": "shop/anna", "days": 1 }""") { Contains = "2099-02-01" },
            new(UserOperations.Extend, Anna, "400 invalid_request"),
            new(PlanOperations.Create, """{ "name": "Month", "days": 30, "quotaText": "50GB" }""") { Contains = "53687091200" },
            new(PlanOperations.Create, """{ "name": "month" }""", "409 already_exists"),
            new(PlanOperations.Update, """{ "name": "month", "quotaBytes": null }""")
            {
                Contains = """ "days":30,"quotaBytes":null """.Trim(),
            },
            new(PlanOperations.List) { Contains = "Month" },
            new(UserOperations.Extend, """{ "name": "shop/anna", "kind": "renewal", "plan": "month" }""") { Contains = "2099-03-03" },
            new(UserOperations.UndoPurchase, """{ "name": "shop/anna", "purchase": 1 }""", "409 conflict"),
            new(UserOperations.UndoPurchase, Anna) { Contains = "2099-02-01" },
            new(PlanOperations.Delete, """{ "name": "month" }"""),
            new(PlanOperations.Delete, """{ "name": "month" }""", "404 not_found"),
            new(UserOperations.Rename, """{ "name": "shop/anna", "newName": "shop/Anna" }""") { Contains = "shop/Anna" },
            new(UserOperations.Rename, """{ "name": "shop/anna", "newName": ".." }""", "400 invalid_request"),
            new(UserOperations.Usage, Anna),
            new(UserOperations.Attention) { Contains = """ "expired":0 """.Trim() },
            new(DeviceOperations.GetPolicy) { Contains = "count" },
            new(DeviceOperations.SetPolicy, """{ "hardwareIds": "require" }""") { Contains = "require" },
            new(DeviceOperations.SetPolicy, """{ "hardwareIds": "1" }""", "400 invalid_request"),
            new(DeviceOperations.List, Anna) { Contains = """ "devices":[] """.Trim() },
            new(DeviceOperations.Remove, """{ "name": "shop/anna", "id": "all" }"""),
            new(DeviceOperations.Remove, """{ "name": "shop/anna", "id": "3fa85f64" }""", "404 not_found"),
            new(UserOperations.Bulk, """{ "action": "enable", "names": ["shop/anna"] }""") { Contains = """ "changed":1 """.Trim() },
            new(UserOperations.Bulk, """{ "action": "delete" }""", "400 invalid_request"),
            new(UserOperations.Renew, """{ "name": "shop/anna", "graceDays": 0 }"""),
            new(UserOperations.Renew, """{ "name": "shop/anna", "graceDays": 366 }""", "400 invalid_request"),
            new(UserOperations.ResetUsage, Anna),
            new(UserOperations.Delete, Anna),
            new(UserOperations.Delete, Anna, "404 not_found"),
            new(TransferOperations.ExportJson),
            new(TransferOperations.ExportCsv),
            new(TransferOperations.Import)
            {
                Upload =
                    """{ "users": [{"username":"carl","proxies":{"vless":{"id":"0b7e3f0e-6f0a-4a53-9d0c-1f4d2c7a9b11"}}}] }"""u8.ToArray(),
                Contains = """ "imported":1 """.Trim(),
            },
            new(TransferOperations.Import, Error: "400 invalid_request") { Upload = "no panel"u8.ToArray() },
        ];
}
