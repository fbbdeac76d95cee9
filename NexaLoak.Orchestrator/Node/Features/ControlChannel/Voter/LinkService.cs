using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using NexaLoak.Orchestrator.Features.ControlChannel.Locating;
using NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>What a voter answers on its fleet port.</summary>
internal sealed class LinkService(
    JoinDesk joining, SessionHost sessions, BootstrapService bootstrap, AdmissionDesk admissions, PackageDesk packages,
    SubscriptionRelay subscriptions, LogService logs, FleetClock clock, FleetState state, IObserverHost observers,
    MemberDirectory members, TakeoverFence fence, IHostApplicationLifetime lifetime)
    : FleetLink.FleetLinkBase
{
    /// <inheritdoc/>
    public override Task<HelloReply> Hello(HelloRequest request, ServerCallContext context) => Task.FromResult(joining.Introduce());

    /// <inheritdoc/>
    public override Task<JoinReply> Join(JoinRequest request, ServerCallContext context) =>
        AnswerAsync(() => joining.JoinAsync(request, LinkKey.Of(Caller(context)), context.GetHttpContext().Connection.RemoteIpAddress!, context.CancellationToken));

    /// <inheritdoc/>
    public override async Task Session(IAsyncStreamReader<SessionReport> requestStream, IServerStreamWriter<SessionNews> responseStream, ServerCallContext context)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, lifetime.ApplicationStopping);
        try
        {
            await sessions.ServeAsync(LinkKey.Of(Caller(context)), requestStream, responseStream, end.Token);
        }
        catch (Exception error) when (end.IsCancellationRequested && error is OperationCanceledException or IOException or InvalidOperationException)
        {
            // The caller has gone, or this node is about to.
        }
    }

    /// <inheritdoc/>
    public override Task<SessionNews> Bootstrap(BootstrapRequest request, ServerCallContext context) =>
        AnswerAsync(() => Task.FromResult(bootstrap.Serve(LinkKey.Of(Caller(context)))));

    /// <inheritdoc/>
    public override Task Fetch(FetchRequest request, IServerStreamWriter<PackagePiece> responseStream, ServerCallContext context) =>
        packages.SendAsync(request, LinkKey.Of(Caller(context)), responseStream, context.CancellationToken);

    /// <inheritdoc/>
    public override Task<SubscribeReply> Subscribe(SubscribeRequest request, ServerCallContext context) =>
        AnswerAsync(() => subscriptions.FindAsync(request, LinkKey.Of(Caller(context)), context.CancellationToken));

    /// <inheritdoc/>
    public override Task<CheckQuotasReply> CheckQuotas(TrafficPart request, ServerCallContext context) =>
        state.View.Fleet is var fleet && fleet.HasServer(LinkKey.Of(Caller(context)))
            ? Task.FromResult(new CheckQuotasReply { IsUrgent = Quota.IsUrgent(fleet, request, clock.GetUtcNow().ToUnixTimeMilliseconds()) })
            : throw new RpcException(new Status(StatusCode.PermissionDenied, "Only servers of the fleet may ask about quotas."));

    /// <inheritdoc/>
    public override Task<ReadLogReply> ReadLog(ReadLogRequest request, ServerCallContext context) => AnswerAsync(() => Task.FromResult(logs.ShowTo(LinkKey.Of(Caller(context)))));

    /// <inheritdoc/>
    public override Task<ObserveReply> Observe(ObserveRequest request, ServerCallContext context) =>
        state.View.Fleet.ReachableVoters.Select(voter => voter.Profile.Key).Contains(LinkKey.Of(Caller(context)))
            ? observers.ObserveAsync(request, context.CancellationToken)
            : throw new RpcException(new Status(StatusCode.PermissionDenied, "Only voters may ask observers."));

    /// <inheritdoc/>
    public override Task<ReadClockReply> ReadClock(ReadClockRequest request, ServerCallContext context) =>
        Task.FromResult(VoterClocks.Answer(clock));

    /// <inheritdoc/>
    public override Task<LocateReply> Locate(LocateRequest request, ServerCallContext context) =>
        Task.FromResult(members.Answer(request, LinkKey.Of(Caller(context)), context.GetHttpContext().Connection.RemoteIpAddress!));

    /// <inheritdoc/>
    public override Task<ReadHistoryReply> ReadHistory(ReadHistoryRequest request, ServerCallContext context) =>
        Task.FromResult(fence.History);

    /// <inheritdoc/>
    public override Task<ListServersReply> ListServers(ListServersRequest request, ServerCallContext context) =>
        AnswerAsync(() => admissions.ListAsync(Caller(context), context.CancellationToken));

    /// <inheritdoc/>
    public override Task<AdmitReply> Admit(AdmitNodes request, ServerCallContext context) =>
        AnswerAsync(() => admissions.AdmitAsync(request, Caller(context), context.CancellationToken));

    private static X509Certificate2 Caller(ServerCallContext context) => context.GetHttpContext().Connection.ClientCertificate!;

    // What an operator can read is what the caller gets to read.
    private static async Task<T> AnswerAsync<T>(Func<Task<T>> answer)
    {
        try
        {
            return await answer();
        }
        catch (OperatorException refusal)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, refusal.Message));
        }
    }
}
