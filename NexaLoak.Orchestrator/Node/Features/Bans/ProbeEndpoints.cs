using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Lets agents in that try the servers from inside a country, and locks them out.</summary>
internal static class ProbeEndpoints
{
    private const int MostServers = 7;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>Adds the routes.</summary>
    public static void MapProbes(this RouteGroupBuilder group)
    {
        group.MapPost("/probes/{name}", async (
            string name, string? network, string? country, NodeDescription node, FleetState state, FleetRequests requests, IServedPort port, IDomainCertificate certificate,
            CancellationToken cancellation) =>
        {
            if (!await requests.WaitAsync(fleet => fleet.Bans.Page.Length > 0 && fleet.Nodes.ContainsKey(node.Name), Patience, cancellation))
            {
                throw new OperatorException("The servers have no page for observers yet. They get one once all of them run this version and have a leader.");
            }

            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            var admit = new AdmitProbe { Name = name, Key = ByteString.CopyFrom(key.ExportSubjectPublicKeyInfo()), Network = network ?? name, Country = country ?? "" };
            await requests.SendAsync(new Command { AdmitProbe = admit }, cancellation);
            FleetData fleet = state.View.Fleet;
            if (fleet.Bans.Probes.GetValueOrDefault(name)?.Key != admit.Key)
            {
                throw RequestContext.Repeated("probe token");
            }

            return new ProbeToken(
                name, key.ExportPkcs8PrivateKey(), node.Domain, fleet.Nodes[node.Name].ServicePort, fleet.Bans.Page, port.IsTls, Some(fleet), Pin(certificate.Pem)).ToString();
        }).WithSummary("Makes a token for an agent that tries the servers from inside a country.");
        group.MapDelete("/probes/{name}", async (string name, FleetRequests requests, CancellationToken cancellation) =>
        {
            await requests.SendAsync(new Command { AdmitProbe = new AdmitProbe { Name = name, IsOver = true } }, cancellation);
            return $"Nobody listens to the probe {name} any more.";
        }).WithSummary("Listens to an agent no more.");
    }

    private static string[] Some(FleetData fleet) =>
    [
        .. fleet.Nodes.Values.Where(node => fleet.Published.ContainsKey(node.Address))
            .Select(node => string.Create(CultureInfo.InvariantCulture, $"{node.Address}:{node.ServicePort}")).Take(MostServers),
    ];

    private static byte[] Pin(string pem)
    {
        if (pem.Length == 0)
        {
            return [];
        }

        using var certificate = X509Certificate2.CreateFromPem(pem);
        return SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo());
    }
}
