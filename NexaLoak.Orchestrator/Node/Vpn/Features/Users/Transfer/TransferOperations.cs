using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Users.Transfer;

/// <summary>The operations that import and export users.</summary>
internal static class TransferOperations
{
    private static readonly UserTransferJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<UserImportRequest, UserImportResponse> Import = new(
        Json,
        "importUsers",
        "POST /user-imports",
        Scopes.Users,
        "Import users from Marzban, PasarGuard, 3x-ui, Remnawave, a CSV table or an export.",
        (request, context) => context.Get<ImportUploads>().RunAsync(context.Http.Request.Body, request, context.Cancellation)
    )
    {
        MaxUploadBytes = ImportUploads.MaxBytes,
        IsResumable = true,
    };

    public static readonly ApiOperation<EmptyRequest, IResult> ExportJson = new(
        Json,
        "exportUsers",
        "GET /user-exports/json",
        Scopes.Admin,
        "Download all users and their credentials as a file for an import.",
        (_, context) =>
            Results.Stream(
                body => UserExport.WriteJsonAsync(body, context.Fleet, context.Get<IFleetSecrets>(), context.NowUnixMs),
                "application/octet-stream",
                "users.json"
            )
    )
    {
        MediaType = "application/octet-stream",
        IsSecurityEvent = true,
    };

    public static readonly ApiOperation<EmptyRequest, IResult> ExportCsv = new(
        Json,
        "exportUsersCsv",
        "GET /user-exports/csv",
        Scopes.Users,
        "Download all users as a table for spreadsheets.",
        (_, context) =>
            Results.Stream(
                body =>
                    UserExport.WriteCsvAsync(
                        body,
                        context.Fleet,
                        context.Get<UserService>().SubscriptionUrls(context.Fleet),
                        context.NowUnixMs
                    ),
                "text/csv; charset=utf-8",
                "users.csv"
            )
    )
    {
        MediaType = "text/csv",
    };

    /// <summary>Adds the routes.</summary>
    public static void MapUserTransfer(this IEndpointRouteBuilder routes) => routes.MapOperations(Import, ExportJson, ExportCsv);
}
