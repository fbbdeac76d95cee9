using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>The API for the fleet's DNS names.</summary>
internal static class DnsOperations
{
    /// <summary>The serializer of all DNS operations.</summary>
    public static readonly DnsJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<PageRequest, Page<DnsRecordResponse>> ListUnmanaged = new(
        Json,
        "listUnmanagedDnsRecords",
        "GET /dns/unmanaged-records",
        Scopes.Read,
        "List records that point to the fleet's servers, and that it has not created.",
        ListUnmanagedAsync
    );

    public static readonly ApiOperation<EmptyRequest, DnsAdoptionResponse> Adopt = new(
        Json,
        "adoptDnsRecords",
        "POST /dns/unmanaged-records/adopt",
        Scopes.Admin,
        "Let the fleet manage all unmanaged records.",
        (_, context) => context.Get<DnsNameService>().AdoptAsync(context.Cancellation)
    );

    public static readonly ApiOperation<NameRequest, DnsNameResponse> SetCdnName = new(
        Json,
        "setCdnName",
        "PUT /dns/cdn",
        Scopes.Admin,
        "Publish the servers under a new name that Cloudflare proxies.",
        (request, context) => context.Get<DnsNameService>().ProxyAsync(request.Name, context.Cancellation)
    );

    public static readonly ApiOperation<NameRequest, AdminNameResponse> SetAdminName = new(
        Json,
        "setAdminName",
        "PUT /dns/admin",
        Scopes.Admin,
        "Serve the Marzban API over HTTPS, behind a secret path, under a name that leads only to voters.",
        (request, context) => context.Get<AdminNameService>().SetAsync(request.Name, context)
    )
    {
        IsResumable = true,
        WithoutSecrets = response => response with { Url = null },
        WithSecrets = (response, context) => response with { Url = context.Get<AdminNameService>().UrlIn(context.Fleet) },
    };

    public static readonly ApiOperation<PageRequest, Page<DnsNameResponse>> ListNames = new(
        Json,
        "listDnsNames",
        "GET /dns/names",
        Scopes.Admin,
        "List the fleet's names.",
        (request, context) =>
            context.Page(
                request,
                context.Fleet.Names.Served.Union(context.Fleet.Names.Retiring),
                name => name,
                name => new DnsNameResponse(name, RoleOf(name, context))
            )
    );

    public static readonly ApiOperation<SetDnsNameRequest, DnsNameResponse> SetName = new(
        Json,
        "setDnsName",
        "PUT /dns/names/{name}",
        Scopes.Admin,
        "Serve users under another name, as the primary name or as a standby. The other names keep working.",
        (request, context) => context.Get<DnsNameService>().SetAsync(request, context.Cancellation)
    );

    public static readonly ApiOperation<RetireDnsNameRequest, DnsNameResponse> Retire = new(
        Json,
        "retireDnsName",
        "POST /dns/names/{name}/retire",
        Scopes.Admin,
        "Stop serving a name.",
        (request, context) => context.Get<DnsNameService>().RetireAsync(request, context.Cancellation)
    );

    /// <summary>Adds the routes.</summary>
    public static void MapDomain(this IEndpointRouteBuilder routes) =>
        routes.MapOperations(
            ListUnmanaged,
            Adopt,
            SetCdnName,
            SetAdminName,
            ListNames,
            SetName,
            Retire,
            DashboardOperations.Enable,
            DashboardOperations.Disable
        );

    private static string RoleOf(string name, RequestContext context)
    {
        FleetNames names = context.Fleet.Names;
        return names.Retiring.Contains(name) ? "retiring"
            : name == names.Admin ? "admin"
            : name == names.Proxied ? "proxied"
            : name == (names.Primary.NullIfEmpty() ?? context.Get<NodeDescription>().Domain) ? "primary"
            : "standby";
    }

    private static async Task<Page<DnsRecordResponse>> ListUnmanagedAsync(PageRequest request, RequestContext context) =>
        context.Page(request, await context.Get<DnsNameService>().ListUnmanagedAsync(context.Cancellation), one => one.Id, one => one);
}
