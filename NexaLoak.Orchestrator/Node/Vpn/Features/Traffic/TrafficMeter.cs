using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>Reads the engine's counters. They begin at 0 whenever it starts, and are gone when it ends, so whoever ends it has them read first. Thread-safe.</summary>
internal sealed class TrafficMeter(VpnSite site, TrafficBook book, TimeProvider time) : IDisposable
{
    private const string Users = "user>>>";
    private const string Service = "v2ray.core.app.stats.command.StatsService";
    private const int ManyCounters = 20_000;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ClosingStep = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxClosingTime = TimeSpan.FromMilliseconds(500);

    private readonly SemaphoreSlim _turn = new(1);

    // Null until an engine of this process is to be read: what one that an earlier process left behind has counted, that process has read.
    private EngineCounters? _last;
    private Func<ByteString, Task>? _saveReading;
    private DownloadSockets? _sockets;
    private Dictionary<ulong, long> _advances = [];

    // Stays connected for as long as the engine runs, so counting continues if the socket's file is deleted.
    private GrpcChannel? _channel;

    /// <summary>Why the engine last failed to answer.</summary>
    public string LastError { get; private set; } = "";

    /// <summary>The part of the engine's counts that users are not charged for.</summary>
    public PaddingCredits Padding { get; } = new(time);

    /// <summary>Whether the engine has so many counters that they should be read less often.</summary>
    public bool HasManyCounters => _last?.Count > ManyCounters;

    /// <summary>The last engine has ended, and the next one is about to start.</summary>
    /// <param name="sockets">The sockets to which it may splice.</param>
    public Task BeginAsync(DownloadSockets? sockets = null) => ResumeAsync(ByteString.Empty, saveReading: null, sockets);

    /// <summary>Counts from a saved reading on, for an engine that may outlive this process.</summary>
    /// <param name="reading">What was last passed to <paramref name="saveReading"/> for this engine; empty for a new one.</param>
    /// <param name="saveReading">Stores a reading for as long as the engine runs.</param>
    /// <param name="sockets">The sockets to which the engine may splice.</param>
    public async Task ResumeAsync(ByteString reading, Func<ByteString, Task>? saveReading, DownloadSockets? sockets = null)
    {
        var last = new EngineCounters(reading);
        SavedDownloads? downloads = SavedCounters.Parser.WithDiscardUnknownFields(true).ParseFrom(reading).Downloads;
        if (downloads is null)
        {
            sockets?.Mark();
        }
        else
        {
            sockets?.Restore(downloads);
        }

        await _turn.WaitAsync();
        _channel?.Dispose();
        (_last, _saveReading, _channel) = (last, saveReading, null);
        (_sockets, _advances) = (sockets, downloads?.Advances.ToDictionary() ?? []);
        _turn.Release();
    }

    /// <summary>Notes down what has passed since the last time.</summary>
    /// <returns>False when the engine does not tell.</returns>
    public Task<bool> ReadAsync(CancellationToken cancellationToken) => ReadAsync(ending: null, closeConnections: null, cancellationToken);

    /// <summary>Reads an engine for the last time, and ends it before that is saved: what passed while the disk takes its time would count for nobody.</summary>
    /// <param name="engine">Ends the engine.</param>
    /// <param name="closeConnections">Ends its connections, so that Xray counts spliced ones. False for none.</param>
    public Task EndAsync(IAsyncDisposable engine, Func<bool>? closeConnections = null) =>
        ReadAsync(engine, closeConnections, CancellationToken.None);

    /// <inheritdoc/>
    public void Dispose()
    {
        _channel?.Dispose();
        _turn.Dispose();
    }

    private async Task<bool> ReadAsync(IAsyncDisposable? ending, Func<bool>? closeConnections, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            EngineCounters.Reading? answer;
            List<SocketWrite> written;
            await using (ending)
            {
                // Measured before the engine's counters and marked after them, so that nothing it has counted passes for spliced.
                written = _sockets?.Measure() ?? [];
                bool isClosing = _sockets is not null && closeConnections?.Invoke() is true;
                answer = await (isClosing ? AskUntilStableAsync(cancellationToken) : AskAsync(cancellationToken));
            }

            if (answer is null || _last is null)
            {
                return false;
            }

            _sockets?.Mark();
            Dictionary<ulong, long> advances = new(_advances);
            Dictionary<ulong, long> uncounted = _sockets?.Downloads.Update(answer.Passed, written) ?? [];
            List<(ulong User, ulong Up, ulong Down)> charges = SpliceAdvances.Settle(advances, answer.Passed, written, uncounted);

            // Before the book: a crash between the two then loses one reading, and never charges users twice for it.
            if (ending is null && _saveReading is { } save && (answer.Changed.Count > 0 || charges.Count > 0))
            {
                await save(WithDownloads(_last.Save(answer), advances));
            }

            // If the book can't be saved, it knows this all the same.
            _last.Advance(answer);
            _advances = advances;
            book.Add((uint)(time.GetUtcNow().ToUnixTimeMilliseconds() / TimeSpan.MillisecondsPerHour), Padding.Deduct(charges));
            return true;
        }
        finally
        {
            _turn.Release();
        }
    }

    // Two serialized messages in a row are read as one.
    private ByteString WithDownloads(ByteString counters, Dictionary<ulong, long> advances)
    {
        if (_sockets is null)
        {
            return counters;
        }

        SavedDownloads downloads = _sockets.Save();
        downloads.Advances.Add(advances);
        return ByteString.CopyFrom([.. counters.Span, .. new SavedCounters { Downloads = downloads }.ToByteArray()]);
    }

    private async Task<EngineCounters.Reading?> AskUntilStableAsync(CancellationToken cancellationToken)
    {
        EngineCounters.Reading? last = await AskAsync(cancellationToken);

        // The engine is another process, and closes its connections in real time.
        TimeProvider real = TimeProvider.System;
        for (long began = real.GetTimestamp(); last is not null && real.GetElapsedTime(began) < MaxClosingTime;)
        {
            await Task.Delay(ClosingStep, real, cancellationToken);
            EngineCounters.Reading? next = await AskAsync(cancellationToken);
            if (next is null || !next.Changed.Except(last.Changed).Any())
            {
                break;
            }

            last = next;
        }

        return last;
    }

    private async Task<EngineCounters.Reading?> AskAsync(CancellationToken cancellationToken)
    {
        if (_last is not { } last || site.UsersSocket.Length == 0)
        {
            return null;
        }

        using var patience = new CancellationTokenSource(Patience * (1 + (last.Count / ManyCounters)), time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        try
        {
            _channel ??= GrpcChannel.ForAddress(
                "http://engine", new GrpcChannelOptions { HttpHandler = LocalSocket.HandlerFor(site.UsersSocket), DisposeHttpClient = true, MaxReceiveMessageSize = null });
            var query = new Method<QueryStatsRequest, EngineCounters.Reading>(
                MethodType.Unary,
                Service,
                "QueryStats",
                Marshallers.Create(request => request.ToByteArray(), QueryStatsRequest.Parser.ParseFrom),
                new Marshaller<EngineCounters.Reading>(
                    (_, _) => throw new NotSupportedException("A client sends no responses."),
                    response => last.Compare(response.PayloadAsReadOnlySequence())));
            return await _channel.CreateCallInvoker()
                .AsyncUnaryCall(query, host: null, new CallOptions(cancellationToken: either.Token), new QueryStatsRequest { Pattern = Users });
        }
        catch (RpcException error)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // This is normal while the engine starts or stops, and for a config without the fleet's users.
            LastError = patience.IsCancellationRequested ? "the request timed out." : $"{error.Status.Detail.TrimEnd('.')}.";
            return null;
        }
    }
}
