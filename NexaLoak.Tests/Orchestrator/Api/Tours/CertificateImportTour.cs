using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Certificates;
using NexaLoak.Tests.Orchestrator.Certificates;

namespace NexaLoak.Tests.Orchestrator.Api.Tours;

internal sealed class CertificateImportTour : ITour
{
    private const string Address = ServedCertificateTests.Address;
    private const string Invalid = "400 invalid_request";

    public IEnumerable<TourStep> Steps(EmbeddedFleet fleet)
    {
        var (expired, renewed, other) = (IssuedByCa.Create(Address, -2), IssuedByCa.Create(Address, 159), IssuedByCa.Create("a.test", 9));
        yield return new(CertificateImport.Operation, Request(renewed), "409 conflict") { Contains = "no VPN config" };
        string config = ServedCertificateTests.ConfigWith(ServedCertificateTests.ItemOf(expired));
        yield return new(VpnOperations.SetTemplate, new JsonObject { ["content"] = config }.ToJsonString());
        yield return new(CertificateOperations.Get) { Contains = "\"inConfig\":true,\"selfSigned\":false,\"source\":null" };

        yield return new(CertificateImport.Operation, Request(renewed with { Key = other.Key }), Invalid) { Contains = "do not match" };
        yield return new(CertificateImport.Operation, Request(IssuedByCa.Create(Address, -1)), Invalid) { Contains = "expired" };
        yield return new(CertificateImport.Operation, Request(IssuedByCa.Create(Address, 170)), Invalid) { Contains = "not valid before" };
        yield return new(CertificateImport.Operation, Request(renewed, "relative.pem"), Invalid) { Contains = "absolute" };
        yield return new(CertificateImport.Operation, Request(other), "404 not_found");
        yield return new(CertificateImport.Operation, Request(other, "/a.pem")) { Contains = "\"inUse\":false,\"changed\":false" };

        yield return new(CertificateImport.Operation, Request(renewed, "/ip.pem")) { Contains = "\"inUse\":true,\"changed\":true" };
        yield return new(CertificateImport.Operation, Request(renewed, "/ip.pem")) { Contains = "\"inUse\":true,\"changed\":false" };
        yield return new(VpnOperations.GetTemplate) { Contains = "n1:/ip.pem" };
    }

    private static string Request(IssuedByCa certificate, string? file = null) =>
        new JsonObject
        {
            ["certificate"] = certificate.Chain,
            ["privateKey"] = certificate.Key,
            ["file"] = file,
        }.ToJsonString();
}
