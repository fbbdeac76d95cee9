using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Access;

/// <summary>The API for tokens, dashboard logins and the audit log.</summary>
internal static class AccessOperations
{
    private static readonly AccessJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<PageRequest, Page<TokenResponse>> ListTokens = new(
        Json,
        "listTokens",
        "GET /tokens",
        Scopes.Admin,
        "List the API tokens, logins and login links that have not expired.",
        (request, context) =>
            context.Page(
                request,
                context.Fleet.Access.Tokens.Where(token => !token.Value.IsExpired(context.NowUnixMs)),
                token => token.Key,
                token => AccessService.ToResponse(token.Key, token.Value)
            )
    );

    public static readonly ApiOperation<TokenRequest, TokenResponse> CreateToken = new(
        Json,
        "createToken",
        "PUT /tokens/{name}",
        Scopes.Admin,
        "Create or replace an API token, and show it once.",
        CreateTokenAsync
    )
    {
        Credential = "token",
        WithoutSecrets = token => token with { Token = null },
    };

    public static readonly ApiOperation<NameRequest, RemovedResponse> DeleteToken = new(
        Json,
        "deleteToken",
        "DELETE /tokens/{name}",
        Scopes.Admin,
        "Revoke an API token.",
        (request, context) => context.Get<AccessService>().DeleteTokenAsync(request.Name, context.Cancellation)
    )
    {
        Recover = (request, _) => new RemovedResponse(request.Name),
    };

    public static readonly ApiOperation<ListAuditEntriesRequest, Page<AuditEntryResponse>> ListAuditEntries = new(
        Json,
        "listAuditEntries",
        "GET /audit-entries",
        Scopes.Admin,
        "List the audit log, oldest first.",
        (request, context) =>
            context.Page(
                request,
                context
                    .Fleet.Access.Audit.Where(entry => request.SecurityEvent is null || entry.IsSecurityEvent == request.SecurityEvent)
                    .TakeLast(int.CreateSaturating(request.Last ?? uint.MaxValue)),
                entry => Paging.KeyOf(entry.Number),
                entry => new AuditEntryResponse(
                    entry.Number,
                    Timestamp.Of(entry.TimeUnixMs),
                    entry.Author,
                    entry.Action,
                    entry.IsSecurityEvent
                )
            )
    );

    public static readonly ApiOperation<EmptyRequest, CallerResponse> GetCaller = new(
        Json,
        "getCaller",
        "GET /caller",
        Scopes.Read,
        "Show the caller's name and scopes.",
        (_, context) => new CallerResponse(context.Caller.Name, ScopeWords.Of(context.Caller.Scopes), context.MayRunPrograms)
    );

    public static readonly ApiOperation<LoginLinkRequest, LoginLinkResponse> CreateLoginLink = new(
        Json,
        "createLoginLink",
        "POST /login-links",
        Scopes.Admin,
        "Create a single-use login link for the dashboard.",
        (request, context) => context.Get<LoginService>().CreateLinkAsync(request, context)
    )
    {
        Creates = true,
        Credential = "login link",
        WithoutSecrets = link => link with { Code = null, Url = null, QrCode = null },
    };

    public static readonly ApiOperation<LoginRequest, LoginResponse> LogIn = new(
        Json,
        "logIn",
        "POST /login",
        Scopes.None,
        "Exchange a login code for a token.",
        (request, context) => context.Get<LoginService>().LogInAsync(request.Code, context.Http)
    )
    {
        WithoutSecrets = _ => new LoginResponse(Token: null),
    };

    public static readonly ApiOperation<EmptyRequest, RemovedResponse> LogOut = new(
        Json,
        "logOut",
        "POST /logout",
        Scopes.Read,
        "Revoke the caller's login. Any other API token stays valid.",
        (_, context) => context.Get<LoginService>().LogOutAsync(context)
    )
    {
        IsSecurityEvent = true,
    };

    /// <summary>Registers the feature.</summary>
    public static IServiceCollection AddAccess(this IServiceCollection services) =>
        services.AddSingleton<AccessService>().AddSingleton<LoginService>();

    /// <summary>Adds the routes.</summary>
    public static void MapAccess(this IEndpointRouteBuilder routes) =>
        routes.MapOperations(ListTokens, CreateToken, DeleteToken, ListAuditEntries, GetCaller, CreateLoginLink, LogIn, LogOut);

    // A rotation repeats the options. Without them, the name is probably reused by mistake, or the new token lacks its rights.
    private static Task<TokenResponse> CreateTokenAsync(TokenRequest request, RequestContext context)
    {
        if (
            context.Fleet.Access.Tokens.GetValueOrDefault(request.Name) is { } old
            && !old.IsExpired(context.NowUnixMs)
            && (
                old.Scopes != (AccessService.ReadScopes(request.Scopes) ?? Scopes.Read)
                || (old.ExpiresUnixMs > 0 && request.ValidDays is null)
            )
        )
        {
            string settings = string.Join(',', ScopeWords.Of(old.Scopes)) + (old.ExpiresUnixMs > 0 ? " and an expiry" : "");
            context.Warn($"This revokes the token {request.Name}, which has the scope {settings}. The new token has other settings.");
        }

        return context.Get<AccessService>().CreateTokenAsync(request, context.Caller, context.Cancellation);
    }
}
