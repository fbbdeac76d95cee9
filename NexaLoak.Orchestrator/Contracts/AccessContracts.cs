using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record TokenRequest(
    string Name,
    [property: OneOf("read", "operate", "users", "admin"), Description("The default is read.")] IReadOnlyList<string>? Scopes = null,
    [property: Description("Lifetime, 1 to 3650. Null for a token that never expires.")] int? ValidDays = null,
    [property: Description("The default is 50.")] uint? RequestsPerSecond = null
);

internal sealed record TokenResponse(
    string Name,
    [property: OneOf("read", "operate", "users", "admin")] IReadOnlyList<string> Scopes,
    DateTimeOffset CreatedAt,
    string CreatedBy,
    DateTimeOffset? ExpiresAt,
    uint RequestsPerSecond,
    [property: Description("Shown once, on creation. Null in lists and dry runs.")] string? Token = null
);

internal sealed record ListAuditEntriesRequest(
    [property: Description("True for security events only, false for all other entries.")] bool? SecurityEvent = null,
    int? Limit = null,
    string? Cursor = null,
    [property: Description("Only this many of the newest entries.")] uint? Last = null
) : PageRequest(Limit, Cursor);

internal sealed record AuditEntryResponse(ulong Number, DateTimeOffset OccurredAt, string Caller, string Action, bool SecurityEvent);

internal sealed record CallerResponse(
    string Name,
    [property: OneOf("read", "operate", "users", "admin")] IReadOnlyList<string> Scopes,
    [property: Description("False if operations that run scripts or programs on servers need SSH.")] bool MayRunPrograms = true
);

internal sealed record LoginLinkRequest(
    [property: Description("Becomes part of the login's name, such as anna.")] string? Name = null,
    [property: OneOf("read", "operate", "users", "admin"), Description("The default is all.")] IReadOnlyList<string>? Scopes = null,
    [property: Description("The login's lifetime. The default is 30 days at the admin URL, and otherwise 12 hours.")] int? ValidDays = null,
    [property: Description("True for a login at a voter's own API, although the admin URL serves the dashboard.")] bool? Tunnel = null
);

internal sealed record LoginLinkResponse(
    [property: Description("Works once, on any voter. Null in a dry run.")] string? Code,
    DateTimeOffset ExpiresAt,
    [property: Description("The link at the admin URL. Null if it is not for that URL, and in a dry run.")] string? Url = null,
    QrCodeResponse? QrCode = null
);

internal sealed record LoginRequest([property: Sensitive, Description("The code of a login link.")] string Code);

internal sealed record LoginResponse([property: Description("The login's API token. Null in a dry run.")] string? Token);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(NameRequest))]
[JsonSerializable(typeof(PageRequest))]
[JsonSerializable(typeof(TokenRequest))]
[JsonSerializable(typeof(ListAuditEntriesRequest))]
[JsonSerializable(typeof(LoginLinkRequest))]
[JsonSerializable(typeof(LoginRequest))]
[JsonSerializable(typeof(Page<TokenResponse>))]
[JsonSerializable(typeof(Page<AuditEntryResponse>))]
[JsonSerializable(typeof(RemovedResponse))]
[JsonSerializable(typeof(CallerResponse))]
[JsonSerializable(typeof(LoginLinkResponse))]
[JsonSerializable(typeof(LoginResponse))]
internal sealed partial class AccessJson : JsonSerializerContext;
