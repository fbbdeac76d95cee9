using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>The API for probes: agents that test the servers from inside a country.</summary>
internal static class ProbeOperations
{
    private const int MaxServers = 7;
    private const string Credential = "probe token";
    private static readonly TimeSpan EndpointTimeout = TimeSpan.FromSeconds(10);

    public static readonly ApiOperation<PageRequest, Page<ProbeResponse>> List = new(
        BanOperations.Json,
        "listProbes",
        "GET /probes",
        Scopes.Operate,
        "List the probes.",
        (request, context) => context.Page(request, Describe(context.Fleet.Bans), probe => probe.Name, probe => probe)
    );

    public static readonly ApiOperation<CreateProbeRequest, ProbeTokenResponse> Create = new(
        BanOperations.Json,
        "createProbe",
        "POST /probes",
        Scopes.Operate,
        "Create a token for a probe. It replaces an earlier token of the same name.",
        CreateAsync
    )
    {
        Creates = true,
        IsSecurityEvent = true,
        Credential = Credential,
        WithoutSecrets = probe => probe with { Token = null },
    };

    public static readonly ApiOperation<NameRequest, RemovedResponse> Delete = new(
        BanOperations.Json,
        "deleteProbe",
        "DELETE /probes/{name}",
        Scopes.Operate,
        "Revoke a probe's token.",
        DeleteAsync
    )
    {
        IsSecurityEvent = true,
        Recover = (request, _) => new RemovedResponse(request.Name),
    };

    private static async Task<ProbeTokenResponse> CreateAsync(CreateProbeRequest request, RequestContext context)
    {
        NodeDescription node = context.Get<NodeDescription>();
        bool isReady = await context
            .Get<FleetRequests>()
            .WaitAsync(state => state.Bans.Page.Length > 0 && state.Nodes.ContainsKey(node.Name), EndpointTimeout, context.Cancellation);
        if (!isReady)
        {
            throw OperatorException.Unavailable(
                "The servers have no probe page yet. It is enabled once all of them run this version and the cluster has a leader."
            );
        }

        IServedPort served = context.Get<IServedPort>();
        if ((ObserverPlace.CountryError(request.Country ?? "") ?? served.PageProblem) is { } problem)
        {
            throw OperatorException.Invalid(problem);
        }

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var admit = new AdmitProbe
        {
            Name = request.Name,
            Key = ByteString.CopyFrom(key.ExportSubjectPublicKeyInfo()),
            Network = request.Network ?? request.Name,
            Country = request.Country ?? "",
        };
        await context.SendAsync(new Command { AdmitProbe = admit });
        FleetData fleet = context.Fleet;
        if (fleet.Bans.Probes.GetValueOrDefault(admit.Name)?.Key != admit.Key)
        {
            throw RequestContext.Repeated(Credential);
        }

        var route = TestRoute.For(Observer.Probe, fleet, served, node.Domain);
        var token = new ProbeToken(
            admit.Name,
            key.ExportPkcs8PrivateKey(),
            route.Name,
            route.To(fleet, fleet.Nodes[node.Name]).Port,
            route.Page,
            route.IsTls,
            PublishedEndpoints(fleet, route),
            Pin(CertificateBundle.Split(context.Get<IDomainCertificate>().Pem), route.Name),
            [.. context.Get<ObservationPlanReader>().Current.Controls.Select(control => control.ToString())],
            ObserversPage.NamesOf(fleet, node.Domain)
        );
        return new ProbeTokenResponse(admit.Name, admit.Network, admit.Country.Length == 0 ? null : admit.Country, token.ToString());
    }

    private static async Task<RemovedResponse> DeleteAsync(NameRequest request, RequestContext context)
    {
        await context.SendAsync(
            new Command
            {
                AdmitProbe = new AdmitProbe { Name = request.Name, IsOver = true },
            }
        );
        return new RemovedResponse(request.Name);
    }

    private static IEnumerable<ProbeResponse> Describe(FleetBans bans) =>
        from probe in bans.Probes
        let seen = bans.Observers.GetValueOrDefault(ProbeCommands.ObserverOf(probe.Key))?.SeenUnixMs
        select new ProbeResponse(probe.Key, probe.Value.Network, probe.Value.Country.NullIfEmpty(), Timestamp.OrNull(seen ?? 0));

    private static string[] PublishedEndpoints(FleetData fleet, TestRoute route) =>
        [
            .. fleet
                .Nodes.Values.Where(node => fleet.Published.ContainsKey(node.Address))
                .Select(node => string.Create(CultureInfo.InvariantCulture, $"{node.Address}:{route.To(fleet, node).Port}"))
                .Take(MaxServers),
        ];

    private static byte[] Pin(string[] certificates, string mainName)
    {
        if (certificates.Length == 0)
        {
            return [];
        }

        using var certificate = X509Certificate2.CreateFromPem(certificates[DomainCertificates.Rank(certificates, mainName)[0]]);
        return SHA256.HashData(certificate.PublicKey.ExportSubjectPublicKeyInfo());
    }
}
