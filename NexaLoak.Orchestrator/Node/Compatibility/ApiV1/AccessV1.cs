using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Access;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for tokens, dashboard logins and the audit log.</summary>
internal static class AccessV1
{
    private const string Unchanged = "Nothing was changed.";
    private static readonly AccessV1Json Json = new(ContractJson.CreateOptions());

    public static V1Route[] Routes =>
        [
            new V1Route<PageRequest, Page<TokenResponse>>(AccessOperations.ListTokens, "GET /tokens", (page, _) =>
                page.Total == 0
                    ? "There are no tokens. Create one with 'nexaloak admin tokens add NAME'."
                    : string.Join('\n', page.Items.Select(Describe))
            )
            {
                Json = (page, _) => new JsonArray([.. page.Items.Select(ToJson)]),
            },
            new V1Route<TokenRequest, TokenResponse>(AccessOperations.CreateToken, "POST /tokens/{name}", (token, _) => token.Token!)
            {
                Query = V1Query.Of(Json.V1TokenQuery, query => new TokenRequest(
                    query.Name,
                    query.Scopes?.Split(','),
                    query.Days,
                    query.PerSecond
                )),
                DryRunText = (token, _) => $"The token {token.Name} would be created. {Unchanged}",
            },
            new V1Route<NameRequest, RemovedResponse>(AccessOperations.DeleteToken, "DELETE /tokens/{name}", (token, _) =>
                $"The token {token.Name} was revoked."
            )
            {
                DryRunText = (token, _) => $"The token {token.Name} would be revoked. {Unchanged}",
            },
            new V1Route<ListAuditEntriesRequest, Page<AuditEntryResponse>>(AccessOperations.ListAuditEntries, "GET /audit", (page, _) =>
                page.Total == 0
                    ? "The audit log is empty."
                    : string.Join('\n', page.Items.Select(entry => $"{Moment(entry.OccurredAt)}  {entry.Caller}  {entry.Action}"))
            )
            {
                Json = (page, _) => new JsonArray([.. page.Items.Select(ToJson)]),
            },
            new V1Route<EmptyRequest, CallerResponse>(AccessOperations.GetCaller, "GET /visitor", (caller, _) => caller.Name)
            {
                Json = (caller, _) => JsonSerializer.SerializeToNode(caller, AccessOperations.GetCaller.ResponseType!)!,
                JsonType = AccessOperations.GetCaller.ResponseType,
            },
            new V1Route<LoginLinkRequest, LoginLinkResponse>(AccessOperations.CreateLoginLink, "POST /log-in-links", (link, _) =>
                link.Code!
            )
            {
                Query = V1Query.Of(AccessOperations.GetCaller.RequestType, _ => new LoginLinkRequest(Tunnel: true)),
                DryRunText = (_, _) => $"A login link would be created. {Unchanged}",
            },
            new V1Route<LoginRequest, LoginResponse>(AccessOperations.LogIn, "POST /log-in", (login, _) => login.Token!)
            {
                BodyField = "code",
                DryRunText = (_, _) => $"The code is valid. {Unchanged}",
                Json = (login, _) => new JsonObject { ["token"] = login.Token },
                JsonType = AccessOperations.LogIn.ResponseType,
            },
        ];

    private static string Describe(TokenResponse token) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{token.Name}: {string.Join(", ", token.Scopes)}; created {Moment(token.CreatedAt)} by {token.CreatedBy}; "
                + $"{(token.ExpiresAt is { } end ? $"until {Moment(end)}" : "no expiry")}; {token.RequestsPerSecond} requests per second"
        );

    private static string Moment(DateTimeOffset time) => Words.Moment(time.ToUnixTimeMilliseconds());

    private static JsonObject ToJson(TokenResponse token) =>
        new()
        {
            ["name"] = token.Name,
            ["scopes"] = ToJson(token.Scopes),
            ["made"] = token.CreatedAt,
            ["by"] = token.CreatedBy,
            ["expires"] = token.ExpiresAt,
            ["requestsPerSecond"] = token.RequestsPerSecond,
        };

    private static JsonObject ToJson(AuditEntryResponse entry) =>
        new()
        {
            ["number"] = entry.Number,
            ["time"] = entry.OccurredAt,
            ["author"] = entry.Caller,
            ["action"] = entry.Action,
            ["securityEvent"] = entry.SecurityEvent,
        };

    private static JsonArray ToJson(IEnumerable<string> scopes) => new([.. scopes.Select(scope => (JsonNode)scope)]);
}
