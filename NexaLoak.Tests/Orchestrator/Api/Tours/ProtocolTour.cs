using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;

namespace NexaLoak.Tests.Orchestrator.Api.Tours;

internal sealed class ProtocolTour : ITour
{
    private const string Invalid = "400 invalid_request";

    private const string Config = """
        { "inbounds": [
            { "tag": "users", "port": "${port}", "protocol": "vmess", "settings": { "clients": [{ "id": "${user}" }] } },
            { "tag": "old", "port": 8443, "protocol": "trojan", "settings": { "clients": [{ "email": "anna", "password": "p" }] } }],
          "outbounds": [{ "protocol": "freedom" }] }
        """;

    public IEnumerable<TourStep> Steps(EmbeddedFleet fleet)
    {
        const string Both = """{ "name": "anna", "credentials": { "hysteria": "h", "trojan": "t" } }""";
        yield return new(UserOperations.Create, Both) { Contains = "\"trojanPassword\":\"t\"" };
        yield return new(UserOperations.Create, """{ "name": "ben", "credentials": { "hysteria": "h" } }""", "409 conflict");
        yield return new(UserOperations.Update, """{ "name": "anna", "credentials": { "ssh": "s" } }""", Invalid);
        yield return new(UserOperations.Update, """{ "name": "anna", "credentials": { "hysteria": "a\nb" } }""", Invalid);
        yield return new(UserOperations.Update, """{ "name": "anna", "credentials": { "trojan": "" } }""")
        {
            Contains = "\"credentials\":{\"hysteria\":\"h\"}",
        };
        yield return new(UserOperations.Update, """{ "name": "anna", "credentials": null }""") { Contains = "\"credentials\":null" };

        yield return new(VpnOperations.SetTemplate, new JsonObject { ["content"] = Config }.ToJsonString());
        yield return new(UserOperations.Delete, """{ "name": "anna" }""") { Contains = "anna can still connect through the inbound old" };
    }
}
