using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Access;

/// <summary>Creates and revokes API tokens. Thread-safe.</summary>
internal sealed class AccessService(FleetRequests requests, TimeProvider time)
{
    /// <summary>The rate limit of a token that has none of its own.</summary>
    public const uint DefaultRequestsPerSecond = 50;

    private const int MaxDays = 3_650;

    /// <summary>A stored token, without its value.</summary>
    public static TokenResponse ToResponse(string name, ApiToken token) =>
        new(
            name,
            ScopeWords.Of(token.Scopes),
            Timestamp.Of(token.MadeUnixMs),
            token.Author,
            Timestamp.OrNull(token.ExpiresUnixMs),
            token.RequestsPerSecond
        );

    /// <summary>The requested lifetime, if any.</summary>
    public static TimeSpan? ReadLifetime(int? days) =>
        days is < 1 or > MaxDays ? throw OperatorException.Invalid($"A token must be valid for 1 to {MaxDays} days, or have no expiry.")
        : days is null ? null
        : TimeSpan.FromDays(days.Value);

    /// <summary>The requested scopes, if any.</summary>
    public static Scopes? ReadScopes(IReadOnlyList<string>? words) =>
        words is null ? null : OperatorException.Validate(() => ScopeWords.Read(string.Join(',', words)));

    /// <summary>Creates a token, or replaces the one of that name.</summary>
    public async Task<TokenResponse> CreateTokenAsync(TokenRequest request, Principal caller, CancellationToken cancellationToken)
    {
        string secret = TokenText.Create();
        var record = new TokenRecord
        {
            Name = request.Name,
            Hash = TokenText.HashOf(secret),
            Scopes = (uint)(ReadScopes(request.Scopes) ?? Scopes.Read),
            RequestsPerSecond = request.RequestsPerSecond ?? DefaultRequestsPerSecond,
            Author = FleetRules.ToText(caller.Name),
            IsRemote = caller.IsRemote,
        };
        return await SaveAsync(record, ReadLifetime(request.ValidDays), cancellationToken) with { Token = secret };
    }

    /// <summary>Revokes a token.</summary>
    public async Task<RemovedResponse> DeleteTokenAsync(string name, CancellationToken cancellationToken)
    {
        await requests.SendAsync(new Command { RemoveToken = new RemoveToken { Name = name } }, cancellationToken);
        return new RemovedResponse(name);
    }

    /// <summary>Stores a token that expires after <paramref name="lifetime"/>, or never.</summary>
    public async Task<TokenResponse> SaveAsync(TokenRecord record, TimeSpan? lifetime, CancellationToken cancellationToken)
    {
        record.ExpiresUnixMs = (time.GetUtcNow() + lifetime)?.ToUnixTimeMilliseconds() ?? 0;
        await requests.SendAsync(new Command { SaveToken = new SaveToken { Token = record } }, cancellationToken);
        return requests.Fleet.Access.Tokens.GetValueOrDefault(record.Name) is { } saved && saved.Hash == record.Hash
            ? ToResponse(record.Name, saved)
            : throw RequestContext.Repeated("token");
    }
}
