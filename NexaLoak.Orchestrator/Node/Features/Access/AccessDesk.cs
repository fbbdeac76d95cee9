using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Access;

/// <summary>Makes tokens for the API, and says who has some and who changed what.</summary>
internal sealed class AccessDesk(FleetState state, FleetRequests requests, TimeProvider time)
{
    private const uint UsualRequestsPerSecond = 50;
    private const int MostDays = 3_650;

    // How long somebody stays logged in who came by a link, and how long he has to follow it.
    private static readonly TimeSpan Visit = TimeSpan.FromHours(12);
    private static readonly TimeSpan LinkValidity = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, (string Token, DateTimeOffset Until)> _links = new(StringComparer.Ordinal);

    private long NowUnixMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Makes a token.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="scopes">What it opens, as words: "read,operate".</param>
    /// <param name="days">For how long it is good; <c>null</c> for ever.</param>
    /// <param name="perSecond">How often it may be used; <c>null</c> for as often as people and most programs do.</param>
    /// <param name="author">Who makes it.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The token, which nobody can show again.</returns>
    public async Task<string> MakeAsync(string name, string scopes, int? days, uint? perSecond, string author, CancellationToken cancellationToken)
    {
        if (days is < 1 or > MostDays)
        {
            throw new OperatorException($"A token is good for 1 to {MostDays} days, or for ever.");
        }

        string token = TokenText.Create();
        await SaveAsync(name, token, ScopeWords.Read(scopes), days is { } count ? TimeSpan.FromDays(count) : null, perSecond ?? UsualRequestsPerSecond, author, cancellationToken).ConfigureAwait(false);
        return token;
    }

    /// <summary>Ends a token.</summary>
    public async Task<string> RemoveAsync(string name, CancellationToken cancellationToken)
    {
        await requests.SendAsync(new Command { RemoveToken = new RemoveToken { Name = name } }, cancellationToken).ConfigureAwait(false);
        return $"The token {name} opens nothing any more.";
    }

    /// <summary>All tokens that are good for something.</summary>
    public ApiResult List()
    {
        (string Name, ApiToken Token)[] tokens = [.. state.View.Fleet.Access.Tokens.Where(token => !token.Value.IsExpired(NowUnixMs)).Select(token => (token.Key, token.Value))];
        return new ApiResult(
            tokens.Length == 0 ? "There are no tokens. Make one with 'nexaloak tokens add NAME'." : string.Join('\n', tokens.Select(token => Describe(token.Name, token.Token))),
            () => new JsonArray([.. tokens.Select(token => (JsonNode)new JsonObject
            {
                ["name"] = token.Name,
                ["scopes"] = new JsonArray([.. ScopeWords.Of(token.Token.Scopes).Select(word => (JsonNode)word)]),
                ["made"] = DateTimeOffset.FromUnixTimeMilliseconds(token.Token.MadeUnixMs),
                ["by"] = token.Token.Author,
                ["expires"] = token.Token.ExpiresUnixMs == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(token.Token.ExpiresUnixMs),
                ["requestsPerSecond"] = token.Token.RequestsPerSecond,
            })]));
    }

    /// <summary>The newest changes, the newest last.</summary>
    public ApiResult Audit()
    {
        FleetAccess access = state.View.Fleet.Access;
        return new ApiResult(
            access.Audit.IsEmpty ? "Nobody has changed anything yet." : string.Join('\n', access.Audit.Select(entry => $"{Words.Moment(entry.TimeUnixMs)}  {entry.Author}  {entry.Action}")),
            () => new JsonArray([.. access.Audit.Select(entry => (JsonNode)new JsonObject
            {
                ["number"] = entry.Number, ["time"] = DateTimeOffset.FromUnixTimeMilliseconds(entry.TimeUnixMs), ["author"] = entry.Author, ["action"] = entry.Action,
            })]));
    }

    /// <summary>Makes a code by which somebody can log in at this node's dashboard, once and soon.</summary>
    public async Task<string> InviteAsync(string author, CancellationToken cancellationToken)
    {
        const int CodeBytes = 16;
        string token = TokenText.Create(), code = RandomNumberGenerator.GetHexString(CodeBytes * 2, lowercase: true);
        await SaveAsync($"page-{code[..8]}", token, ScopeWords.All, Visit, UsualRequestsPerSecond, author, cancellationToken).ConfigureAwait(false);
        foreach (string old in _links.Where(link => link.Value.Until < time.GetUtcNow()).Select(link => link.Key))
        {
            _links.TryRemove(old, out _);
        }

        _links[code] = (token, time.GetUtcNow() + LinkValidity);
        return code;
    }

    /// <summary>The token behind a code; <c>null</c> for one that is unknown, old or used.</summary>
    public string? Redeem(string code) => _links.TryRemove(code, out (string Token, DateTimeOffset Until) link) && link.Until > time.GetUtcNow() ? link.Token : null;

    private async Task SaveAsync(string name, string token, Scopes scopes, TimeSpan? validity, uint perSecond, string author, CancellationToken cancellationToken)
    {
        var record = new TokenRecord
        {
            Name = name, Hash = TokenText.HashOf(token), Scopes = (uint)scopes, RequestsPerSecond = perSecond, Author = FleetRules.ToText(author),
            ExpiresUnixMs = validity is { } length ? NowUnixMs + (long)length.TotalMilliseconds : 0,
        };
        await requests.SendAsync(new Command { SaveToken = new SaveToken { Token = record } }, cancellationToken);
        if (state.View.Fleet.Access.Tokens.GetValueOrDefault(name)?.Hash != record.Hash)
        {
            throw RequestContext.Repeated("token");
        }
    }

    private static string Describe(string name, ApiToken token) => string.Create(
        CultureInfo.InvariantCulture,
        $"{name}: {string.Join(", ", ScopeWords.Of(token.Scopes))}; made {Words.Moment(token.MadeUnixMs)} by {token.Author}; {(token.ExpiresUnixMs == 0 ? "good for ever" : $"until {Words.Moment(token.ExpiresUnixMs)}")}; {token.RequestsPerSecond} requests a second");
}
