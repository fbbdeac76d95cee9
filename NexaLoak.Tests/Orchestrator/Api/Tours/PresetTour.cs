using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Access;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Features.Vpn.Presets;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Tests.Orchestrator.Secrets;
using NexaLoak.Tests.Orchestrator.Vpn.Keys;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Api.Tours;

internal sealed class PresetTour : ITour
{
    private const string Tls = """{ "name": "tls" }""";
    private const string Reality = """{ "name": "reality" }""";
    private const string Invalid = "400 invalid_request";
    private const string Conflict = "409 conflict";

    public IEnumerable<TourStep> Steps(EmbeddedFleet fleet)
    {
        yield return new(PresetOperations.Apply, Tls, Conflict) { Contains = "nexaloak dns certificate enable --agree" };
        yield return new(PresetOperations.Apply, Reality, Conflict) { Contains = "nexaloak vpn engine install" };
        yield return new(PresetOperations.Apply, """{ "name": "other" }""", Invalid);
        yield return new(PresetOperations.Apply, """{ "name": "tls", "target": "site.test" }""", Invalid);
        var certificate = new JsonObject { ["name"] = "domain-tls", ["value"] = TestCertificates.Create(TestCertificates.Domain) };
        yield return new(SecretOperations.Set, certificate.ToJsonString());
        yield return new(PresetOperations.Apply, Tls) { Contains = "\"version\":1,\"changed\":true" };
        yield return new(RealityKeyOperations.Get, Error: "404 not_found");

        var preset = new TourStep(PresetOperations.Get, Reality) { Contains = "${reality}" };
        yield return preset;
        yield return new(VpnOperations.SetTemplate, preset.Reply!.Body);
        yield return new(VpnOperations.GetInbounds) { Contains = "\"transport\":\"xhttp\",\"security\":\"reality\",\"apps\":[\"Happ\"" };
        yield return new(PathOperations.AddReserves) { Contains = "\"changed\":false" };
        yield return new(PathOperations.AddReserves, """{ "port": 0 }""", Invalid) { Contains = "Choose another" };
        yield return new(RealityKeyOperations.Get) { Contains = "\"inUse\":true" };
        yield return new(PresetOperations.Get, Reality) { Contains = preset.Reply.Body };

        yield return new(RealityKeyOperations.Import, """{ "privateKey": "short" }""", Invalid);
        yield return new(RealityKeyOperations.Import, $$"""{ "privateKey": "{{RealityKeyTests.Private}}" }""");
        yield return new(RealityKeyOperations.Get) { Contains = RealityKeyTests.Public };
        yield return new(RealityKeyOperations.Import, $$"""{ "privateKey": "{{RealityKeyTests.Public}}" }""", Invalid)
        {
            Contains = "public key",
        };
        yield return new(RealityKeyOperations.Rotate) { IsDryRunOnly = true, Contains = "\"publicKey\":null" };
        yield return new(RealityKeyOperations.Rotate) { Contains = "\"changed\":true,\"inUse\":true" };

        var v2Ray = new JsonObject
        {
            ["version"] = "5.1.0",
            ["engine"] = "v2ray",
            ["baseUrl"] = "http://127.0.0.1:9",
        };
        yield return new(EngineOperations.InstallRelease, v2Ray.ToJsonString(), Conflict) { IsDryRunOnly = true, Contains = "no REALITY" };

        // The tls preset in between must not cost the short ID and the path.
        yield return new(VpnOperations.RollBack) { Contains = "\"version\":3,\"changed\":true" };
        yield return new(PresetOperations.Get, Reality) { Contains = preset.Reply.Body };

        yield return new(PathOperations.AddReserves, Error: Conflict) { Contains = "nexaloak vpn engine install" };
        yield return new(PathOperations.Add, """{ "serverName": "allowed.test" }""", Invalid) { Contains = "with REALITY" };
        yield return new(PathOperations.Add, """{ "fingerprint": "safari", "address": "cdn.test", "port": 8443 }""")
        {
            Contains = "safari",
        };
        var inbounds = new TourStep(VpnOperations.GetInbounds) { Contains = "cdn.test port 8443" };
        yield return inbounds;
        string added = $$"""{ "id": "{{JsonNode.Parse(inbounds.Reply!.Body)!["inbounds"]![0]!["paths"]![1]!["id"]}}" }""";
        yield return new(PathOperations.Remove, added) { Contains = "\"furtherLinks\":[]" };
        yield return new(PathOperations.Remove, added, "404 not_found");

        yield return new(VpnOperations.UploadFile) { Upload = "abc"u8.ToArray(), Contains = "ba7816bf" };
        yield return new(LinkTest.Operation, """{ "links": ["http://127.0.0.1:9/sub", "text"] }""")
        {
            Contains = "[\"fails\",\"untested\"]",
        };

        var audit = new TourStep(AccessOperations.ListAuditEntries) { Contains = "importRealityKey" };
        yield return audit;
        Assert.That(audit.Reply!.Body, Does.Not.Contain(RealityKeyTests.Private));
    }
}
