using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>Reads the engine's counters. They begin at 0 whenever it starts, and are gone when it ends, so whoever ends it has them read first. Thread-safe.</summary>
internal sealed class TrafficMeter(VpnSite site, TrafficBook book, TimeProvider time) : IDisposable
{
    private const string Users = "user>>>";
    private const string Up = "uplink";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim _turn = new(1);

    // Null until an engine of this process is to be read: what one that an earlier process left behind has counted, that process has read.
    private Dictionary<string, long>? _last;
    private Func<ByteString, Task>? _saveReading;

    /// <summary>The last engine has ended, and the next one is about to start.</summary>
    public Task BeginAsync() => ResumeAsync(ByteString.Empty, saveReading: null);

    /// <summary>Counts from a saved reading on, for an engine that may outlive this process.</summary>
    /// <param name="reading">What was last passed to <paramref name="saveReading"/> for this engine; empty for a new one.</param>
    /// <param name="saveReading">Stores a reading for as long as the engine runs.</param>
    public async Task ResumeAsync(ByteString reading, Func<ByteString, Task>? saveReading)
    {
        Dictionary<string, long> last = Index(QueryStatsResponse.Parser.ParseFrom(reading));
        await _turn.WaitAsync();
        (_last, _saveReading) = (last, saveReading);
        _turn.Release();
    }

    /// <summary>Notes down what has passed since the last time.</summary>
    /// <returns>False when the engine does not tell.</returns>
    public Task<bool> ReadAsync(CancellationToken cancellationToken) => ReadAsync(ending: null, cancellationToken);

    /// <summary>Reads an engine for the last time, and ends it before that is saved: what passed while the disk takes its time would count for nobody.</summary>
    public Task EndAsync(IAsyncDisposable engine) => ReadAsync(engine, CancellationToken.None);

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

    private static Dictionary<string, long> Index(QueryStatsResponse reading) =>
        reading.Stat.ToDictionary(count => count.Name, count => count.Value, StringComparer.Ordinal);

    private async Task<bool> ReadAsync(IAsyncDisposable? ending, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            QueryStatsResponse? answer;
            await using (ending)
            {
                answer = await AskAsync(cancellationToken);
            }

            if (answer is null || _last is null)
            {
                return false;
            }

            // Before the book: a crash between the two then loses one reading, and never charges users twice for it.
            Dictionary<string, long> last = _last;
            if (ending is null && _saveReading is { } save && answer.Stat.Any(count => count.Value != last.GetValueOrDefault(count.Name)))
            {
                await save(answer.ToByteString());
            }

            Take(answer, last);
            return true;
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<QueryStatsResponse?> AskAsync(CancellationToken cancellationToken)
    {
        if (site.UsersSocket.Length == 0 || !File.Exists(site.UsersSocket))
        {
            return null;
        }

        using var patience = new CancellationTokenSource(Patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        try
        {
            using GrpcChannel channel = GrpcChannel.ForAddress(
                "http://engine", new GrpcChannelOptions { HttpHandler = LocalSocket.HandlerFor(site.UsersSocket), DisposeHttpClient = true, MaxReceiveMessageSize = null });
            return await new StatsService.StatsServiceClient(channel)
                .QueryStatsAsync(new QueryStatsRequest { Pattern = Users }, cancellationToken: either.Token);
        }
        catch (RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();

            // It is just starting or ending, or has no such service: an operator's document may leave nobody in whom the fleet knows.
            return null;
        }
    }

    private void Take(QueryStatsResponse answer, Dictionary<string, long> last)
    {
        var passed = new Dictionary<ulong, (ulong Up, ulong Down)>();
        foreach (EngineCount count in answer.Stat)
        {
            long more = count.Value - last.GetValueOrDefault(count.Name);

            // user>>>NAME>>>traffic>>>uplink
            if (more > 0 && count.Name.Split(">>>") is [_, var label, _, var direction])
            {
                ulong user = FleetUsers.NumberIn(label);
                (ulong up, ulong down) = passed.GetValueOrDefault(user);
                passed[user] = direction == Up ? (up + (ulong)more, down) : (up, down + (ulong)more);
            }
        }

        // If the book can't be saved, it knows this all the same.
        _last = Index(answer);
        book.Add((uint)(time.GetUtcNow().ToUnixTimeMilliseconds() / TimeSpan.MillisecondsPerHour), [.. passed.Select(user => (user.Key, user.Value.Up, user.Value.Down))]);
    }
}
