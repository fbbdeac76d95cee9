using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Requests the targets through one inbound, and finds the stage at which a request failed. Thread-safe.</summary>
internal sealed class InboundCheck(CheckSite site, CheckOptions options)
{
    private static readonly Uri Echo = new($"http://{CheckAccess.EchoHost}/");

    // A lookup cannot be cancelled and blocks a thread, so there is at most one for each host.
    private readonly ConcurrentDictionary<string, Task<IPAddress?>> _lookups = new(StringComparer.Ordinal);

    /// <summary>The same failure for each target.</summary>
    public CheckResult[] FailAll(CheckedInbound inbound, CheckStage stage, string detail) =>
        [.. site.Targets.Select(target => new CheckResult(inbound.Name, target.AbsoluteUri, stage, detail))];

    /// <summary>The results for a failed handshake.</summary>
    public CheckResult[] FailAll(CheckedInbound inbound, Handshake handshake) =>
        inbound.MayBeTranslated && !handshake.WasAccepted
            ? FailAll(inbound, CheckStage.Unchecked, $"behind NAT, port {inbound.EndPoint.Port} is tested only from outside")[..1]
            : FailAll(inbound, CheckStage.Handshake, handshake.Failure!);

    /// <summary>One result for each target.</summary>
    public async Task<CheckResult[]> RunAsync(CheckedInbound inbound, Tunnel tunnel, CancellationToken cancellationToken)
    {
        TunnelReply[] replies = await Task.WhenAll(
            site.Targets.Select(target => tunnel.GetAsync(target, address: null, options.RequestTimeout, cancellationToken))
        );

        // Only after a failure, because each REALITY handshake also connects to somebody else's site.
        Task<CheckResult[]?> entry = replies.All(reply => reply.IsEmpty)
            ? CheckEntryAsync(inbound, tunnel, cancellationToken)
            : Task.FromResult<CheckResult[]?>(null);
        CheckResult[] results = await Task.WhenAll(site.Targets.Zip(replies, async (target, reply) =>
            {
                (CheckStage stage, string detail) = await ClassifyAsync(target, reply, tunnel, cancellationToken);
                return new CheckResult(inbound.Name, target.AbsoluteUri, stage, detail);
            }));
        return await entry ?? results;
    }

    /// <returns>The failures if the client does not get into the engine; otherwise <c>null</c>.</returns>
    private async Task<CheckResult[]?> CheckEntryAsync(CheckedInbound inbound, Tunnel tunnel, CancellationToken cancellationToken)
    {
        Task<Handshake> handshake = Handshake.RunAsync(inbound, options.StepTimeout, cancellationToken);
        TunnelReply echo = await tunnel.GetAsync(Echo, address: null, options.StepTimeout, cancellationToken);
        string? failure = (await handshake).Failure;
        string silence = inbound.IsDatagram ? $"UDP port {inbound.EndPoint.Port} does not answer, or " : "";
        return echo.Status == (int)HttpStatusCode.Forbidden ? null
            : failure is not null ? FailAll(inbound, await handshake)
            : inbound.IsPath
                ? FailAll(inbound, CheckStage.Authentication, $"no request to port {inbound.EndPoint.Port} reaches the inbound")
            : FailAll(inbound, CheckStage.Authentication, $"{silence}the engine does not accept the check user");
    }

    private async Task<(CheckStage, string)> ClassifyAsync(
        Uri target,
        TunnelReply reply,
        Tunnel tunnel,
        CancellationToken cancellationToken
    )
    {
        if (!reply.IsEmpty)
        {
            return reply.IsSuccess ? (CheckStage.None, "")
                : reply.IsInvalid ? (CheckStage.Response, $"the response from {target.Host} is invalid")
                : (CheckStage.Response, $"the response from {target.Host} has status {reply.Status}");
        }

        (CheckStage, string) egress = (CheckStage.Egress, $"no data comes back from {target.Host}");
        if (target.HostNameType != UriHostNameType.Dns)
        {
            return egress;
        }

        TimeSpan timeout = options.StepTimeout / 2;
        if (await ResolveAsync(target.IdnHost, timeout, cancellationToken) is not { } address)
        {
            return (CheckStage.Dns, $"{target.Host} does not resolve");
        }

        if (!(await tunnel.GetAsync(target, address, timeout, cancellationToken)).IsSuccess)
        {
            return egress;
        }

        // The engine may have a resolver of its own. Or it has only just started, and the name works now too.
        return (await tunnel.GetAsync(target, address: null, timeout, cancellationToken)).IsSuccess
            ? (CheckStage.None, "")
            : (CheckStage.Dns, $"the engine reaches {target.Host} by its address, but not by its name");
    }

    private async Task<IPAddress?> ResolveAsync(string host, TimeSpan timeout, CancellationToken cancellationToken)
    {
        Task<IPAddress?> lookup = _lookups.AddOrUpdate(host, LookUpAsync, (_, last) => last.IsCompleted ? LookUpAsync(host) : last);
        try
        {
            return await lookup.WaitAsync(timeout, cancellationToken);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    private async Task<IPAddress?> LookUpAsync(string host)
    {
        try
        {
            return (await site.Resolve(host)).MinBy(address => address.AddressFamily != AddressFamily.InterNetwork);
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
