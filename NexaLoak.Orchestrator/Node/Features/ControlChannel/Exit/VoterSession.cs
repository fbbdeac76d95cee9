using System.Threading.Channels;
using Grpc.Core;
using Grpc.Net.Client;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>One session with one voter, from the call to its end.</summary>
internal sealed class VoterSession(RemoteCluster cluster, RecentLog log, TimeProvider time)
{
    // The leader takes whoever is silent for five seconds or more for lost.
    private static readonly TimeSpan Beat = TimeSpan.FromSeconds(1);

    // A voter says something every two seconds.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(8);

    private readonly Channel<Command> _reports =
        Channel.CreateBounded<Command>(new BoundedChannelOptions(64) { FullMode = BoundedChannelFullMode.DropWrite });

    private volatile bool _wantsLog;
    private volatile bool _isFollowed;
    private volatile Roster? _roster;

    /// <summary>What the voter said last; <c>null</c> before that, and after the session.</summary>
    public Roster? Roster => _roster;

    /// <summary>Whether it can no longer be the one that counts: it has ended, or its voter has dissented.</summary>
    public bool IsOver { get; set; }

    /// <summary>Sends a report soon; false when too many wait.</summary>
    public bool TryReport(Command report) => _reports.Writer.TryWrite(report);

    /// <summary>Talks to the voter until that is no longer possible.</summary>
    /// <exception cref="RpcException">The voter refused, or can't be reached.</exception>
    public async Task RunAsync(GrpcChannel channel, CancellationToken stopping)
    {
        using var round = CancellationTokenSource.CreateLinkedTokenSource(stopping);

        // The reads and writes get the token, and the call must not: gRPC ignores a write's token if it is also the call's, and stops
        // observing the call's once the voter has ended the call. A write in progress could then wait for flow-control credit forever.
        using AsyncDuplexStreamingCall<SessionReport, SessionNews> call = new FleetLink.FleetLinkClient(channel).Session(new CallOptions());
        Task reporting = ReportAsync(call.RequestStream, round.Token);
        bool sendsRosters = false;
        try
        {
            while (await NextAsync(call.ResponseStream, round.Token))
            {
                SessionNews news = call.ResponseStream.Current;
                _wantsLog |= news.WantsLog;
                sendsRosters |= news.Roster is not null;
                _roster = (sendsRosters ? news.Roster : RosterOfExtract(news)) ?? _roster;
                _isFollowed = _roster is not { } roster || !cluster.Dissents(roster);
                if (!_isFollowed)
                {
                    cluster.Leave(this);
                }
                else if (IsOver)
                {
                    // The extracts that were ignored meanwhile come again only in a new session.
                    return;
                }
                else if (cluster.TryChoose(this))
                {
                    cluster.Take(this, news);
                }
            }
        }
        finally
        {
            _roster = null;
            cluster.Leave(this);
            await round.CancelAsync();
            await reporting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static Roster? RosterOfExtract(SessionNews news) => news.Extract is null ? null : new Roster
    {
        Voters = { news.Voters },
        Revocations = { news.Extract.Membership?.Revocations ?? [] },
        Certificate = news.Certificate,
    };

    private async Task<bool> NextAsync(IAsyncStreamReader<SessionNews> news, CancellationToken end)
    {
        using var patience = new CancellationTokenSource(Silence, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, end);
        try
        {
            return await news.MoveNext(either.Token);
        }
        catch (Exception error) when (patience.IsCancellationRequested && error is OperationCanceledException or RpcException { StatusCode: StatusCode.Cancelled })
        {
            throw new RpcException(new Status(StatusCode.Unavailable, $"The voter has sent nothing for {Silence.TotalSeconds:0} s."));
        }
    }

    private async Task ReportAsync(IClientStreamWriter<SessionReport> stream, CancellationToken end)
    {
        while (true)
        {
            var next = new SessionReport { WantsExtract = cluster.TryChoose(this), TakesUserParts = true, IsUndecided = !_isFollowed };
            if (_reports.Reader.TryRead(out Command? report))
            {
                next.Report = report;
            }

            if (_wantsLog)
            {
                _wantsLog = false;
                next.Log = new ReadLogReply { Lines = { log.Lines } };
            }

            await stream.WriteAsync(next, end);
            if (_reports.Reader.Count == 0)
            {
                await WaitAsync(end);
            }
        }
    }

    private async Task WaitAsync(CancellationToken end)
    {
        using var beat = CancellationTokenSource.CreateLinkedTokenSource(end);
        Task waiting = _reports.Reader.WaitToReadAsync(beat.Token).AsTask();
        await Task.WhenAny(waiting, Task.Delay(Beat, time, beat.Token));
        await beat.CancelAsync();
        end.ThrowIfCancellationRequested();
    }
}
