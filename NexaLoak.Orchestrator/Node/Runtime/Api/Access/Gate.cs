using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>
/// Lets requests in: those of root through the operator's socket, and those with a token. Whoever is refused learns why he is, and nothing else. Thread-safe.
/// </summary>
internal sealed class Gate(NodeDescription node, FleetState state, IRaft raft, FleetUpdates updates, FloodGuard floods, TimeProvider time)
{
    private const string Unverified =
        "This server has no leader, so it cannot verify the token. Ask another voter, or run the command on this server as root.";

    private const int StrangersPerSecond = 5;
    private const int StrangersAtOnce = 50;

    private static readonly TimeSpan MaxStaleness = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(5);

    private readonly RequestPacer _pacer = new(time);

    /// <summary>Handles a request of a route that says whom it lets in.</summary>
    public Task HandleAsync(HttpContext context, Admission admission, RequestDelegate next)
    {
        if (OperatorSocket.IsOperator(context))
        {
            return AdmitAsync(context, new Principal(AuthorOf(context.Request), ScopeWords.All), next);
        }

        if (!KnownHosts.IsKnown(context.Request.Host.Host, node, state.View.Fleet))
        {
            return RefuseAsync(context, ApiError.UnknownHost, KnownHosts.Refusal);
        }

        if (admission.Write == Scopes.None)
        {
            return next(context);
        }

        if (TokenText.In(context.Request) is not { } shown)
        {
            return admission.IsOpen && node.IsOpen && !AdminSocket.HasCarried(context) ? next(context) : RefuseStrangerAsync(context);
        }

        // An exit node knows no tokens, so one that is valid at the voters must not lock its holder out of an open route.
        if (node is { IsExit: true, IsOpen: true } && admission.IsOpen)
        {
            return next(context);
        }

        if (!context.Request.IsHttps && !IsLoopback(context))
        {
            return RefuseAsync(context, ApiError.Forbidden,
                "This token was sent over unencrypted HTTP and may be compromised. Revoke it with 'nexaloak admin tokens remove NAME'. "
                    + "Enable TLS (api.certificate, api.key) or use an SSH tunnel.");
        }

        return AuthenticateAsync(context, admission, TokenText.HashOf(shown), next);
    }

    /// <summary>Counts an unknown token or login code against the caller's address.</summary>
    public FloodVerdict CountGuess(HttpContext context) =>
        floods.Look($"stranger {context.Connection.RemoteIpAddress}", StrangersPerSecond, StrangersAtOnce);

    private async Task AuthenticateAsync(HttpContext context, Admission admission, ByteString hash, RequestDelegate next)
    {
        (string? name, ApiToken? token) = Find();

        // A voter that has just started knows no token until it has caught up.
        if (token is null && !node.IsExit && !raft.Status.IsReady && await TryWaitForLeaderAsync(context))
        {
            (name, token) = Find();
        }

        FloodVerdict guessing = IsValid(token) ? FloodVerdict.Welcome : CountGuess(context);

        // A browser discards a login that is refused, and may have got it from another voter a moment ago.
        if (token is null && guessing.IsWelcome && AdminSocket.HasCarried(context))
        {
            if (!await updates.TryCatchUpAsync(context.RequestAborted))
            {
                await RefuseAsync(context, ApiError.NoLeader, Unverified);
                return;
            }

            (name, token) = Find();
        }

        if (IsValid(token))
        {
            await AuthorizeAsync(context, admission, name, token, next);
            return;
        }

        await (guessing.IsWelcome ? RefuseStrangerAsync(context) : RefuseFloodAsync(context, guessing));

        KeyValuePair<string, ApiToken> Find() => state.View.Fleet.Access.Tokens.FirstOrDefault(known => known.Value.Hash == hash);
    }

    private bool IsValid([NotNullWhen(true)] ApiToken? token) => token?.IsExpired(time.GetUtcNow().ToUnixTimeMilliseconds()) is false;

    private async Task AuthorizeAsync(HttpContext context, Admission admission, string name, ApiToken token, RequestDelegate next)
    {
        await Task.Delay(_pacer.Reserve(name, token.RequestsPerSecond), time, context.RequestAborted);
        bool isRead = HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method);
        var caller = new Principal(name, token.Scopes) { Token = token, IsRemote = token.IsRemote || AdminSocket.HasCarried(context) };
        Scopes needed = isRead ? admission.Read : admission.Write;
        await (!caller.May(needed)
            ? RefuseAsync(context, ApiError.Forbidden,
                Message.Of("scope_missing", $"The token needs the scope {string.Join(" or ", ScopeWords.Of(needed)):scope}."))
            : context.Request.ContentLength > admission.MaxRequestBodySize
                ? RefuseAsync(context, ApiError.TooLarge,
                    Message.Of("request_too_large", $"The request is too large. The limit is {admission.MaxRequestBodySize:bytes} bytes."))
            : !isRead || needed.HasFlag(Scopes.Read) || IsCurrent() ? AdmitAsync(context, caller, next)
            : AdmitWhenCurrentAsync(context, name, token.Hash, () => AdmitAsync(context, caller, next)));
    }

    private bool IsCurrent() => raft.Status is var status && (status.IsReady || status.SinceLeaderContact < MaxStaleness);

    // A voter without a leader may have missed the token's removal. Only the scope read works meanwhile, to diagnose the outage.
    private async Task AdmitWhenCurrentAsync(HttpContext context, string name, ByteString hash, Func<Task> admit) =>
        await (!await TryWaitForLeaderAsync(context) ? RefuseAsync(context, ApiError.NoLeader, Unverified)
            : state.View.Fleet.Access.Tokens.GetValueOrDefault(name)?.Hash == hash ? admit()
            : RefuseStrangerAsync(context));

    private async Task<bool> TryWaitForLeaderAsync(HttpContext context)
    {
        using var timeout = new CancellationTokenSource(LeaderTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, context.RequestAborted);
        try
        {
            await raft.WhenReadyAsync(either.Token);
            return true;
        }
        catch (Exception error) when (error is OperationCanceledException or RaftStoppedException)
        {
            return false;
        }
    }

    private static Task AdmitAsync(HttpContext context, Principal caller, RequestDelegate next)
    {
        context.Features.Set(caller);
        return next(context);
    }

    private static bool IsLoopback(HttpContext context) => context.Connection.RemoteIpAddress is { } remote && IPAddress.IsLoopback(remote);

    private static Task RefuseStrangerAsync(HttpContext context)
    {
        context.Response.Headers.WWWAuthenticate = TokenText.Scheme;
        return RefuseAsync(context, ApiError.Unauthorized, "This request needs an API token in the Authorization header.");
    }

    private static Task RefuseFloodAsync(HttpContext context, FloodVerdict flood)
    {
        context.Response.Headers.RetryAfter = flood.Seconds.ToString(CultureInfo.InvariantCulture);
        if (flood.Stage != FloodStage.Refused && context.Request.Protocol == HttpProtocol.Http11)
        {
            context.Response.Headers.Connection = "close";
        }

        string pause = flood.Seconds == 1 ? "a second" : $"{flood.Seconds} seconds";
        return RefuseAsync(context, ApiError.RateLimited, $"Too many invalid tokens were sent from this address. Try again in {pause}.");
    }

    // What was sent behind a refused request is not read.
    private static Task RefuseAsync(HttpContext context, ApiError error, Message why)
    {
        if (context.Request.ContentLength > 0 && context.Request.Protocol == HttpProtocol.Http11)
        {
            context.Response.Headers.Connection = "close";
        }

        return new ApiProblem(error, why).ExecuteAsync(context);
    }

    private static string AuthorOf(HttpRequest request) => Uri.UnescapeDataString(request.Headers[OperatorClient.AuthorHeader].ToString()) is { Length: > 0 } author ? author
        : request.Query["author"].ToString() is { Length: > 0 } older ? older
        : "root";
}
