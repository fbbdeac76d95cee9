using System.Globalization;
using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Access;

/// <summary>
/// The dashboard's logins. A link is a token named link-ID that authenticates nothing. Logging in revokes it, which only one caller can do,
/// and creates the token login-ID with the same scopes. Thread-safe.
/// </summary>
internal sealed class LoginService(
    AccessService tokens,
    FleetState state,
    FleetUpdates updates,
    Gate gate,
    IAdminUrl admin,
    TimeProvider time
)
{
    private const string LinkPrefix = "link-";
    private const string LoginPrefix = "login-";
    private const int CodeDigits = 32;
    private const int IdDigits = 8;
    private const int MaxNameLength = 16;

    private static readonly TimeSpan LinkLifetime = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan TunnelLifetime = TimeSpan.FromHours(12);
    private static readonly TimeSpan RemoteLifetime = TimeSpan.FromDays(30);

    /// <summary>Creates a link.</summary>
    public async Task<LoginLinkResponse> CreateLinkAsync(LoginLinkRequest request, RequestContext context)
    {
        if (request.Name is { } name && !(FleetRules.IsName(name) && name.Length <= MaxNameLength))
        {
            throw OperatorException.Invalid(
                Message.Of(
                    "invalid_login_name",
                    $"A login's name must have 1 to {MaxNameLength:max} lower-case letters, digits and hyphens."
                )
            );
        }

        string? url = request.Tunnel is true || context.Fleet.Access.Dashboard == DashboardMode.Off ? null : admin.UrlIn(context.Fleet);
        bool isRemote = url is not null || context.Caller.IsRemote;
        TimeSpan lifetime = AccessService.ReadLifetime(request.ValidDays) ?? (isRemote ? RemoteLifetime : TunnelLifetime);

        // The code ends with the login's hours. The stored hash covers them, so they cannot be altered.
        string code = string.Create(CultureInfo.InvariantCulture, $"{RandomHex(CodeDigits)}{lifetime.TotalHours:0}");
        var link = new TokenRecord
        {
            Name = $"{LinkPrefix}{(request.Name is null ? "" : $"{request.Name}-")}{RandomHex(IdDigits)}",
            Hash = TokenText.HashOfCode(code),
            Scopes = (uint)(AccessService.ReadScopes(request.Scopes) ?? ScopeWords.All),
            RequestsPerSecond = AccessService.DefaultRequestsPerSecond,
            Author = FleetRules.ToText(context.Caller.Name),
            IsRemote = isRemote,
        };
        TokenResponse saved = await tokens.SaveAsync(link, LinkLifetime, context.Cancellation);

        // Browsers and link previews never send a fragment.
        url = url is null ? null : $"{url}/#log-in/{code}";
        return new LoginLinkResponse(code, saved.ExpiresAt!.Value, url, url is null ? null : new QrCodeResponse(QrPicture.Rows(url)));
    }

    /// <summary>Exchanges a link's code for a login. The audit log shows both steps under the login's name.</summary>
    public async Task<LoginResponse> LogInAsync(string code, HttpContext http)
    {
        (string linkName, ApiToken link) = await FindLinkAsync(code, http);
        string secret = TokenText.Create();
        TokenRecord login = link.ToRecord(LoginPrefix + linkName[LinkPrefix.Length..]);
        login.Hash = TokenText.HashOf(secret);
        login.IsRemote |= AdminSocket.HasCarried(http);
        try
        {
            await Audited("useLoginLink").RunAsync(() => tokens.DeleteTokenAsync(linkName, http.RequestAborted));
        }
        catch (OperatorException error) when (error.Error == ApiError.NotFound)
        {
            throw Spent();
        }

        var lifetime = TimeSpan.FromHours(int.Parse(code.AsSpan(CodeDigits), CultureInfo.InvariantCulture));
        await Audited("logIn").RunAsync(() => tokens.SaveAsync(login, lifetime, http.RequestAborted));
        return new LoginResponse(secret);

        RequestContext Audited(string action) => new(http, action) { Caller = new(login.Name, link.Scopes), IsSecurityEvent = true };
    }

    /// <summary>Revokes the caller's token if it is a login.</summary>
    public async Task<RemovedResponse> LogOutAsync(RequestContext context) =>
        context.Caller is { Token: not null, Name: var name } && name.StartsWith(LoginPrefix, StringComparison.Ordinal)
            ? await tokens.DeleteTokenAsync(name, context.Cancellation)
            : new RemovedResponse(context.Caller.Name);

    private static string RandomHex(int digits) => RandomNumberGenerator.GetHexString(digits, lowercase: true);

    private static OperatorException Spent() =>
        new(Message.Of("login_link_spent", $"This login link was already used or has expired. Create a new one with 'nexaloak dashboard'."))
        {
            Error = ApiError.Unauthorized,
        };

    // This voter may lag behind the one that created the link.
    private async Task<(string Name, ApiToken Link)> FindLinkAsync(string code, HttpContext http)
    {
        ByteString hash = TokenText.HashOfCode(code);
        if (Find(state.View.Fleet) is { } known)
        {
            return known;
        }

        if (gate.CountGuess(http) is { IsWelcome: false } flood)
        {
            http.Response.Headers.RetryAfter = flood.Seconds.ToString(CultureInfo.InvariantCulture);
            throw new OperatorException("Too many invalid login links were used from this address. Try again later.")
            {
                Error = ApiError.RateLimited,
            };
        }

        return Find(await updates.ReadAsync(http.RequestAborted)) ?? throw Spent();

        (string, ApiToken)? Find(FleetData fleet) =>
            fleet.Access.Tokens.FirstOrDefault(one => one.Value.Hash == hash) is ({ } name, { } link)
            && !link.IsExpired(time.GetUtcNow().ToUnixTimeMilliseconds())
                ? (name, link)
                : null;
    }
}
