namespace NexaLoak.Orchestrator.Contracts;

/// <summary>A class of API errors. Clients depend on <paramref name="Code"/> and <paramref name="Status"/>: never change them.</summary>
internal sealed record ApiError(string Code, int Status, string Title)
{
    public static readonly ApiError InvalidRequest = new("invalid_request", 400, "The request is invalid");
    public static readonly ApiError UnknownField = new("unknown_field", 400, "The request has an unknown field");
    public static readonly ApiError Unauthorized = new("unauthorized", 401, "Authentication is required");
    public static readonly ApiError Forbidden = new("forbidden", 403, "The caller is not authorized");
    public static readonly ApiError NotFound = new("not_found", 404, "The resource does not exist");
    public static readonly ApiError MethodNotAllowed = new("method_not_allowed", 405, "The resource does not support the method");
    public static readonly ApiError Conflict = new("conflict", 409, "The fleet's state does not allow the request");
    public static readonly ApiError AlreadyExists = new("already_exists", 409, "The resource already exists");
    public static readonly ApiError UpgradeUnfinished = new("upgrade_unfinished", 409, "The feature is not active yet");
    public static readonly ApiError KeyReused = new("idempotency_key_reused", 409, "The idempotency key belongs to another request");
    public static readonly ApiError CredentialIssued = new("credential_already_issued", 409, "A credential is shown only once");
    public static readonly ApiError ResultUnavailable = new("result_unavailable", 409, "The first request has no stored result");
    public static readonly ApiError TooLarge = new("request_too_large", 413, "The request is too large");
    public static readonly ApiError UnknownHost = new("unknown_host", 421, "The node does not serve this host name");
    public static readonly ApiError RateLimited = new("rate_limited", 429, "The rate limit is exceeded");
    public static readonly ApiError Internal = new("internal_error", 500, "The node failed to handle the request");
    public static readonly ApiError NoLeader = new("no_leader", 503, "The fleet has no leader");
    public static readonly ApiError OutcomeUnknown = new("outcome_unknown", 503, "The change may have been applied");
    public static readonly ApiError Unavailable = new("unavailable", 503, "A server or an external service is unavailable");

    /// <summary>Every error, for the OpenAPI document.</summary>
    public static IReadOnlyList<ApiError> All =>
        [
            InvalidRequest,
            UnknownField,
            Unauthorized,
            Forbidden,
            NotFound,
            MethodNotAllowed,
            Conflict,
            AlreadyExists,
            UpgradeUnfinished,
            KeyReused,
            CredentialIssued,
            ResultUnavailable,
            TooLarge,
            UnknownHost,
            RateLimited,
            Internal,
            NoLeader,
            OutcomeUnknown,
            Unavailable,
        ];
}
