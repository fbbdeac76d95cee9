using NexaLoak.Orchestrator.Compatibility.EtherGuard;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Features.Announcements;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Features.Membership.Addresses;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Features.Mesh.Guests;
using NexaLoak.Orchestrator.Features.Monitoring;
using NexaLoak.Orchestrator.Features.Relays;

namespace NexaLoak.Tests.Orchestrator.Api.Tours;

internal sealed class NetworkTour : ITour
{
    private const string Invalid = "400 invalid_request",
        NotFound = "404 not_found",
        Conflict = "409 conflict";
    private const string Server = """{ "name": "n1" }""",
        Unknown = """{ "name": "n9" }""",
        Laptop = """{ "name": "laptop" }""";
    private const string Key = "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=";

    public IEnumerable<TourStep> Steps(EmbeddedFleet fleet) =>
        [.. Mesh(), .. Peers(), .. Relays(), .. Bans(), .. Announcements(), .. Alerts(fleet)];

    private static TourStep[] Mesh() =>
        [
            // Enabling it would change the network of the machine that runs the test.
            new(MeshOperations.Enable) { IsDryRunOnly = true, Contains = "\"enabled\":true" },
            new(MeshOperations.Get) { Contains = "\"enabled\":false" },
            new(MeshOperations.GetPath, """{ "from": "n1", "to": "n1" }""", Conflict),
            new(EtherGuardOperations.SetRoutes, """{ "content": "{}" }""", Conflict),
            new(MeshOperations.UpdateSettings, """{ "jitterToleranceMs": 1.5, "staticMode": true }""")
            {
                Contains = "\"jitterToleranceMs\":1.5",
            },
            new(MeshOperations.UpdateSettings, """{ "dampingResistance": 1 }""", Invalid),
            new(MeshOperations.UpdateSettings, """{ "additionalCostMs": -1 }""", Invalid),
            new(EtherGuardOperations.SetRoutes, """{ "content": "n9: { n1: n1 }" }""", Invalid),
            new(EtherGuardOperations.SetConfig, """{ "content": "Passwords: { AddPeer: secret }" }""") { Contains = "[\"AddPeer\"]" },
            new(EtherGuardOperations.SetConfig, """{ "content": "Passwords: { Other: secret }" }""", Invalid),
            new(MeshOperations.SetCost, """{ "name": "n1", "costMs": 25 }""") { Contains = "\"costMs\":25" },
            new(MeshOperations.SetCost, Server) { Contains = "\"costMs\":null" },
            new(MeshOperations.SetCost, Unknown, NotFound),
            new(MeshOperations.SetLatency, """{ "from": "any", "to": "n1", "latencyMs": 40 }""") { Contains = "[{\"from\":\"n1\"" },
            new(MeshOperations.SetLatency, """{ "from": "n1", "to": "any" }""") { Contains = "\"latencyOverrides\":[]" },
            new(MeshOperations.SetLatency, """{ "from": "n1", "to": "n1", "latencyMs": 40 }""", Invalid),
            new(MeshOperations.SetLatency, """{ "from": "n1", "to": "n9" }""", NotFound),
            new(MeshOperations.ListMessages) { Contains = "\"total\":0" },
            new(MeshOperations.SendMessage, """{ "text": "hello" }""", Conflict),
            new(MeshOperations.SendMessage, """{ "text": " " }""", Invalid),
            new(MeshOperations.Disable),
        ];

    private static TourStep[] Peers() =>
        [
            new(GuestOperations.Create, $$"""{ "name": "laptop", "publicKey": "{{Key}}" }""", Conflict),
            new(GuestOperations.Create, $$"""{ "name": "laptop", "publicKey": "{{Key}}", "gateway": "n1" }""") { Contains = "\"id\":1000" },
            new(GuestOperations.Create, $$"""{ "name": "laptop", "publicKey": "{{Key}}", "gateway": "n1" }""", "409 already_exists"),
            new(GuestOperations.Create, """{ "name": "phone", "publicKey": "short" }""", Invalid),
            new(GuestOperations.List) { Contains = "\"total\":1" },
            new(GuestOperations.Get, Laptop) { Contains = "\"gateway\":\"n1\"" },
            new(GuestOperations.Move, """{ "name": "laptop", "gateway": "n1" }"""),
            new(GuestOperations.Move, """{ "name": "laptop", "gateway": "n9" }""", NotFound),
            new(GuestOperations.Delete, Laptop),
            new(GuestOperations.Delete, Laptop, NotFound),
        ];

    private static TourStep[] Relays() =>
        [
            new(RelayOperations.EnableServer, """{ "server": "n1" }"""),
            new(RelayOperations.EnableServer, """{ "server": "n9" }""", NotFound),
            new(RelayOperations.ListServers) { Contains = "\"total\":1" },
            new(RelayOperations.List) { Contains = "\"total\":0" },
            new(RelayOperations.DisableServer, """{ "server": "n1" }""") { Contains = "\"enabled\":false" },
            new(AddressOperations.Set, """{ "servers": [{ "name": "n1", "address": "127.0.0.1" }] }"""),
            new(AddressOperations.Set, """{ "servers": [{ "name": "n1", "address": "nowhere" }] }""", Invalid),
            new(AddressOperations.Set, """{ "servers": [{ "name": "n9", "address": "127.0.0.9" }] }""", NotFound),
            new(AddressOperations.Set, """{ "servers": [] }""", Invalid),
            new(RelayOperations.SetPublicAddress, """{ "name": "n1", "address": "127.0.0.9" }""", Conflict),
            new(RelayOperations.SetPublicAddress, """{ "name": "n1", "address": "nowhere" }""", Invalid),
            new(RelayOperations.SetPublicAddress, """{ "name": "n9", "address": "127.0.0.9" }""", NotFound),
            new(NatOperations.RequestRelays, """{ "addPorts": [22] }""", Conflict),
        ];

    private static TourStep[] Bans() =>
        [
            new(BanOperations.Confirm, Server) { Contains = "\"state\":\"banned\"" },
            new(BanOperations.Confirm, Unknown, NotFound),
            new(BanOperations.List) { Contains = "\"confirmed\":true" },
            new(BanOperations.Clear, Server) { Contains = "\"state\":\"none\"" },
            new(SpareAddressOperations.Add, """{ "name": "n1", "address": "127.0.0.77" }""") { Contains = "127.0.0.77" },
            new(SpareAddressOperations.Add, """{ "name": "n1", "address": "spare" }""", Invalid),
            new(SpareAddressOperations.List) { Contains = "127.0.0.77" },
            new(SpareAddressOperations.Remove, """{ "name": "n1", "address": "127.0.0.77" }"""),
            new(SpareAddressOperations.Remove, """{ "name": "n1", "address": "127.0.0.77" }""", NotFound),
            new(BanOperations.SetObserverConfig, """{ "content": "{ \"everySeconds\": 90, \"observers\": [] }" }""") { Contains = ":90" },
            new(BanOperations.SetObserverConfig, """{ "content": "{ \"everySeconds\": 0 }" }""", Invalid),
            new(BanOperations.ListObservers),
            new(ProbeOperations.Create, """{ "name": "laptop", "country": "IR" }""") { Contains = "\"token\":\"" },
            new(ProbeOperations.Create, """{ "name": "No name" }""", Invalid),
            new(ProbeOperations.List) { Contains = """[{"name":"laptop","network":"laptop","country":"IR","lastSeenAt":null}]""" },
            new(ProbeOperations.Delete, Laptop),
            new(ProbeOperations.Delete, Laptop, NotFound),
        ];

    private static TourStep[] Announcements() =>
        [
            new(AnnouncementOperations.Create, """{ "text": "one\ntwo", "hours": 2 }""") { Contains = "\"number\":1,\"text\":\"one two\"" },
            new(AnnouncementOperations.Create, """{ "text": "late", "hours": 0 }""", Invalid),
            new(AnnouncementOperations.Create, """{ "text": " " }""", Invalid),
            new(AnnouncementOperations.List) { Contains = "\"total\":1" },
            new(AnnouncementOperations.List, """{ "after": 1 }""") { Contains = "\"total\":0" },
            new(AnnouncementOperations.Withdraw, """{ "number": 1 }""") { Contains = "one two" },
            new(AnnouncementOperations.Withdraw, """{ "number": 1 }""", NotFound),
            new(AnnouncementOperations.List) { Contains = "\"total\":0" },
        ];

    private static TourStep[] Alerts(EmbeddedFleet fleet) =>
        [
            new(AlertOperations.List),
            new(AdviceOperations.Dismiss, """{ "id": "none" }""", NotFound),
            new(AdviceOperations.Dismiss, """{ "id": "observer" }""") { Contains = "\"dismissed\":true" },
            new(AlertOperations.Mute, """{ "minutes": 30 }""") { Contains = "\"remainingMinutes\":30" },
            new(AlertOperations.Mute, """{ "server": "n1", "minutes": 0 }""") { Contains = "\"expiresAt\":null" },
            new(AlertOperations.Mute, """{ "server": "n9", "minutes": 5 }""", NotFound),
            new(AlertOperations.Mute, """{ "minutes": -1 }""", Invalid),
            new(AlertOperations.ListMutes) { Contains = "\"total\":1" },
            new(AlertOperations.Test, Error: Conflict),
            new(AlertOperations.SetConfig, """{ "content": "{ \"webhooks\": [\"nowhere\"] }" }""", Invalid),
            // The DNS emulator stands in for a webhook.
            new(AlertOperations.SetConfig, $$"""{ "content": "{ \"webhooks\": [\"{{fleet.Cloudflare.ApiBaseAddress}}\"] }" }"""),
            new(AlertOperations.Test) { IsDryRunOnly = true, Contains = "127.0.0.1" },
        ];
}
