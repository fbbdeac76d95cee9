using System.Buffers.Binary;
using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>
/// Context of one API request. Its Raft commands carry the caller's name for the audit log, and its idempotency key. In a dry run they are
/// applied to a private copy of the state.
/// </summary>
/// <param name="http">The request.</param>
/// <param name="action">The initial <see cref="Action"/>.</param>
internal sealed class RequestContext(HttpContext http, string? action = null)
{
    private const int CommandIdBytes = 16;
    private static readonly AsyncLocal<RequestContext?> _current = new();

    private int _commands;

    /// <summary>The request being handled; <c>null</c> in controllers.</summary>
    public static RequestContext? Current => _current.Value;

    /// <summary>The HTTP request.</summary>
    public HttpContext Http => http;

    /// <summary>What the audit log shows, without secrets. By default the pipeline sets the <see cref="AuditText"/>.</summary>
    public string? Action { get; set; } = action;

    /// <summary>The authenticated caller.</summary>
    public Principal Caller { get; init; } = http.Features.Get<Principal>() ?? Principal.Anonymous;

    /// <summary>Whether the request came by v1 or another compatibility route. Those have no paging, and read the local replica.</summary>
    public bool IsCompatibility { get; init; } = true;

    /// <summary>Whether nothing may change. Commands are simulated; a handler must skip every other side effect itself.</summary>
    public bool IsDryRun { get; } = DryRunGuard.IsDryRun(http);

    /// <summary>The current state. In a dry run it includes the simulated commands.</summary>
    public FleetData Fleet => SimulatedFleet ?? Get<FleetState>().View.Fleet;

    /// <summary>This node's time.</summary>
    public long NowUnixMs => Get<TimeProvider>().GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>
    /// Cancelled when the caller disconnects. A request with an idempotency key runs on, so that a retry finds its result.
    /// </summary>
    public CancellationToken Cancellation { get; set; } = http.RequestAborted;

    /// <summary>The state after the commands of a dry run; <c>null</c> before the first.</summary>
    public FleetData? SimulatedFleet { get; set; }

    /// <summary>The key that the request's first command claims.</summary>
    public IdempotencyKey? Key { get; set; }

    /// <summary>If set, command IDs derive from it. That deduplicates requests while the fleet keeps no idempotency records.</summary>
    public byte[]? CommandIdSeed { get; set; }

    /// <summary>Whether the audit log keeps the request as a security event.</summary>
    public bool IsSecurityEvent { get; set; }

    /// <summary>Whether the fleet has accepted a command of this request.</summary>
    public bool HasChanged { get; set; }

    /// <summary>Whether the caller may run scripts and programs on servers, or get at the keys that allow it.</summary>
    public bool MayRunPrograms => !Caller.IsRemote || Fleet.Access.Dashboard == DashboardMode.WithScripts;

    /// <summary>The error for a repeated request that creates a credential.</summary>
    public static OperatorException Repeated(string credential) =>
        new(
            $"An earlier request with this Idempotency-Key already created the {credential}, which can't be shown again. "
                + "If its response was lost, repeat the request with a new key."
        )
        {
            Error = ApiError.CredentialIssued,
        };

    /// <summary>Refuses the request unless <see cref="MayRunPrograms"/>.</summary>
    /// <param name="subject">What in the request needs that right.</param>
    public void RequireMayRunPrograms(string subject)
    {
        if (!MayRunPrograms)
        {
            throw new OperatorException(
                Message.Of(
                    "needs_ssh",
                    $"This could give control of the servers, so it needs SSH: {subject:subject}. "
                        + $"To allow it here, run 'nexaloak dashboard enable --allow-scripts' over SSH."
                )
            )
            {
                Error = ApiError.Forbidden,
            };
        }
    }

    /// <summary>A service of this node.</summary>
    public T Get<T>()
        where T : notnull => http.RequestServices.GetRequiredService<T>();

    /// <summary>Replicates a command, or simulates it in a dry run.</summary>
    public Task<CommandReply> SendAsync(Command command) => Get<FleetRequests>().SendAsync(command, Cancellation);

    /// <summary>Marks a command as part of this request.</summary>
    public void Stamp(Command command)
    {
        (command.Author, command.Action, command.IsSecurityEvent) = (Caller.Name, Action ?? "", IsSecurityEvent);
        command.IdempotencyKey = HasChanged ? null : Key;
        if (CommandIdSeed is not null)
        {
            byte[] seed = [.. CommandIdSeed, 0, 0, 0, 0];
            BinaryPrimitives.WriteInt32BigEndian(seed.AsSpan(CommandIdSeed.Length), Interlocked.Increment(ref _commands));
            command.RequestId = ByteString.CopyFrom(SHA256.HashData(seed), 0, CommandIdBytes);
        }
    }

    /// <summary>Runs <paramref name="work"/> with this as <see cref="Current"/>.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> work)
    {
        _current.Value = this;
        return await work().ConfigureAwait(false);
    }
}
