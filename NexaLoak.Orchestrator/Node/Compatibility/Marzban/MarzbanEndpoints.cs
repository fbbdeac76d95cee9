using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary>Marzban's user API, as an adapter over the gate and the user operations.</summary>
internal static class MarzbanEndpoints
{
    private const string UserPath = "/api/user/{name}";
    private static readonly Admission Users = new(Scopes.Users, Scopes.Users) { MaxRequestBodySize = 1 << 20 };
    private static readonly Admission Anyone = new(Scopes.None, Scopes.None) { MaxRequestBodySize = 16 << 10 };

    /// <summary>Adds the routes, except /api/nodes, which the exit controller's routes share.</summary>
    public static void MapMarzban(this IEndpointRouteBuilder routes)
    {
        routes.Add("POST /api/admin/token", LogInAsync).WithMetadata(Anyone, new ErrorFormat(MarzbanErrors.RenderLogin));
        routes.AddRead("/api/admin", context => MarzbanValues.Admin(context.Caller.Name));
        routes.AddRead("/api/admins", context => new JsonArray(MarzbanValues.Admin(context.Caller.Name)));
        routes.Add("GET /sub/{token}/info", DescribeSubscriberAsync).WithMetadata(Anyone, new ErrorFormat(MarzbanErrors.Render));
        routes.AddRead("/api/system", MarzbanSystem.Statistics);
        routes.AddRead("/api/inbounds", context => MarzbanInbound.ByProtocol(Inbounds(context), inbound => inbound.ToSummary()));
        routes.AddRead("/api/core/config", context => new JsonObject
        {
            ["inbounds"] = new JsonArray([.. Inbounds(context).Select(inbound => inbound.ToConfig())]),
        });
        routes.AddRead(UserPath, context => Describe(NameIn(context), context));
        routes.AddCurrent("GET /api/users", MarzbanUserList.WriteAsync);
        routes.AddRead("/api/users/expired", MarzbanExpiredUsers.List);
        routes.AddCurrent("DELETE /api/users/expired", async context =>
            await WriteAsync(context, await MarzbanExpiredUsers.DeleteAsync(context))
        );
        routes.AddCurrent("POST /api/user", CreateAsync);

        // Users have no owner, and the only admin that a bot can choose is itself.
        routes.AddCurrent($"PUT {UserPath}/set-owner", context =>
            context.Http.Request.Query["admin_username"] == context.Caller.Name
                ? WriteAsync(context, Describe(NameIn(context), context))
                : throw MarzbanErrors.Missing("Admin not found")
        );
        routes.AddCurrent($"PUT {UserPath}", UpdateAsync);
        routes.AddCurrent($"POST {UserPath}/reset", context =>
            ChangeAsync(UserOperations.ResetUsage, new NameRequest(NameIn(context)), context)
        );
        routes.AddCurrent($"POST {UserPath}/revoke_sub", context =>
            ChangeAsync(UserOperations.Renew, new RenewUserRequest(NameIn(context), GraceDays: 0), context)
        );
        routes.AddCurrent($"DELETE {UserPath}", async context =>
        {
            await UserOperations.Delete.RunAsync(new NameRequest(NameIn(context)), context);
            await WriteAsync(context, new JsonObject { ["detail"] = "User successfully deleted" });
        });
    }

    private static void AddRead(this IEndpointRouteBuilder routes, string path, Func<RequestContext, JsonNode> read) =>
        routes.AddCurrent($"GET {path}", context => WriteAsync(context, read(context)));

    // Bots compute a new expiry from what they read, and do not retry. So a request waits for a leader, and never sees an old state.
    private static void AddCurrent(this IEndpointRouteBuilder routes, string route, Func<RequestContext, Task> serve) =>
        routes
            .Add(route, async context =>
            {
                await context.Get<FleetUpdates>().ReadAsync(context.Cancellation);
                await serve(context);
            })
            .WithMetadata(Users, new ErrorFormat(MarzbanErrors.Render));

    private static IEndpointConventionBuilder Add(this IEndpointRouteBuilder routes, string route, Func<RequestContext, Task> serve)
    {
        (string method, string pattern) = HttpRoute.Parse(route);
        return routes.MapMethods(pattern, [method], new RequestDelegate(ServeAsync)).ServeAtAdminUrl();

        async Task ServeAsync(HttpContext http)
        {
            http.Response.Headers.CacheControl = "no-store";
            if (await ApiV2.TryAsync(http, _ => serve(new RequestContext(http))) is { } problem)
            {
                await problem.ExecuteAsync(http);
            }
        }
    }

    // The password is an API token, so a session works at every voter, and ends when the token is revoked.
    private static async Task LogInAsync(RequestContext context)
    {
        string token = (await BodyFields.ReadAsync(context.Http.Request))
            .FirstOrDefault(field => field.Key == "password")
            .Value.ToString()
            .Trim();
        context.Http.Request.Headers.Authorization =
            token.Length > 0 ? $"{TokenText.Scheme} {token}" : throw MarzbanErrors.Invalid("password", "Field required");
        var session = new JsonObject
        {
            ["access_token"] = TokenText.In(context.Http.Request) + TokenText.MarzbanSuffix,
            ["token_type"] = "bearer",
        };
        await context.Get<Gate>().HandleAsync(context.Http, Users, _ => WriteAsync(context, session));
    }

    private static Task DescribeSubscriberAsync(RequestContext context) =>
        WriteAsync(
            context,
            context.Get<MarzbanSubscriptions>().Describe((string)context.Http.Request.RouteValues["token"]!)
                ?? throw MarzbanErrors.Missing("Not Found")
        );

    private static async Task CreateAsync(RequestContext context)
    {
        JsonObject body = await V2Input.ReadBodyAsync(context.Http.Request);
        await ChangeAsync(UserOperations.Create, MarzbanRequests.ToCreate(body, Inbounds(context), context.NowUnixMs), context);
    }

    private static async Task UpdateAsync(RequestContext context)
    {
        JsonObject body = await V2Input.ReadBodyAsync(context.Http.Request);
        FleetUser user = UserLookup.Get(context.Fleet.Users, NameIn(context));
        UserRequest request = MarzbanRequests.ToUpdate(body, user, Inbounds(context), context.NowUnixMs);
        context.Get<LostReadGuard>().Check(request, user, context.Fleet);
        await ChangeAsync(UserOperations.Update, request, context);
    }

    private static async Task ChangeAsync<T>(ApiOperation<T, UserResponse> operation, T request, RequestContext context)
        where T : class =>
        await WriteAsync(context, Describe((await context.Get<RequestPipeline>().RunAsync(operation, request, context)).Name, context));

    private static JsonObject Describe(string name, RequestContext context)
    {
        FleetData fleet = context.Fleet;
        return new MarzbanUserWriter(context.Http.RequestServices, fleet).Write(UserLookup.Get(fleet.Users, name), context.NowUnixMs);
    }

    private static IReadOnlyList<MarzbanInbound> Inbounds(RequestContext context) =>
        new MarzbanUserWriter(context.Http.RequestServices, context.Fleet).Inbounds;

    private static string NameIn(RequestContext context) => V2Input.PathValue(UserPath, "name", context.Http.Request);

    private static Task WriteAsync(RequestContext context, JsonNode json) =>
        Results.Text(json.ToJsonString(), "application/json").ExecuteAsync(context.Http);
}
