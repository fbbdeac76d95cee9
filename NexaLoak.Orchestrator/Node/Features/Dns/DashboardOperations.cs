using System.Security.Cryptography;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>The API that turns the dashboard at the admin URL on and off.</summary>
internal static class DashboardOperations
{
    private const string Letters = "abcdefghijklmnopqrstuvwxyz";
    private const int NameLength = 6;

    public static readonly ApiOperation<DashboardRequest, DashboardResponse> Enable = new(
        DnsOperations.Json,
        "enableDashboard",
        "PUT /dashboard",
        Scopes.Admin,
        "Serve the dashboard and this API at the admin URL. It is refused at that URL.",
        EnableAsync
    )
    {
        IsResumable = true,
        WithoutSecrets = response => response with { Url = null },
        WithSecrets = (response, context) => response with { Url = UrlOf(context) },
    };

    public static readonly ApiOperation<EmptyRequest, DashboardResponse> Disable = new(
        DnsOperations.Json,
        "disableDashboard",
        "DELETE /dashboard",
        Scopes.Admin,
        "Stop serving them there.",
        async (_, context) =>
        {
            await SetAsync(DashboardMode.Off, context);
            return new DashboardResponse(Url: null, AllowScripts: false, []);
        }
    );

    private static async Task<DashboardResponse> EnableAsync(DashboardRequest request, RequestContext context)
    {
        if (context.Caller.IsRemote)
        {
            throw new OperatorException("Run 'nexaloak dashboard enable' over SSH.") { Error = ApiError.Forbidden };
        }

        await context.Get<FleetRequests>().WaitForAgreementAsync(Command.KindOneofCase.SetDashboard, context.Cancellation);
        FleetNames names = context.Fleet.Names;
        string name = request.Name ?? names.Admin.NullIfEmpty() ?? RandomName(names, await ZoneAsync(context));
        AdminNameResponse admin = await context.Get<AdminNameService>().SetAsync(name, context);
        await SetAsync(request.AllowScripts ? DashboardMode.WithScripts : DashboardMode.On, context);
        return new DashboardResponse(UrlOf(context), request.AllowScripts, admin.Warnings);
    }

    private static async Task<string> ZoneAsync(RequestContext context)
    {
        NodeDescription self = context.Get<NodeDescription>();
        string name = context.Fleet.MainName(self.Domain);
        try
        {
            return DomainName.IsWithin(name, self.Zone)
                ? self.Zone
                : (await context.Get<IDnsZones>().ReadZoneAsync(name, context.Cancellation)).Name;
        }
        catch (DnsException error)
        {
            throw OperatorException.Unavailable(error.Message, error);
        }
    }

    // Exit nodes hold a certificate for the names directly below a served one.
    private static string RandomName(FleetNames names, string zone) =>
        $"{(names.Served.Contains(zone) ? "www." : "")}{RandomNumberGenerator.GetString(Letters, NameLength)}.{zone}";

    private static string? UrlOf(RequestContext context) => context.Get<IAdminUrl>().UrlIn(context.Fleet) is { } url ? $"{url}/" : null;

    private static Task<CommandReply> SetAsync(DashboardMode mode, RequestContext context) =>
        context.SendAsync(new Command { SetDashboard = new SetDashboard { Mode = mode } });
}
