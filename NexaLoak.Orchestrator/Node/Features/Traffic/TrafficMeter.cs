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

    /// <summary>The last engine has ended, and the next one is about to start.</summary>
    public async Task BeginAsync()
    {
        await _turn.WaitAsync();
        _last = new Dictionary<string, long>(StringComparer.Ordinal);
        _turn.Release();
    }

    /// <summary>Notes down what has passed since the last time.</summary>
    /// <returns>False when the engine does not tell.</returns>
    public Task<bool> ReadAsync(CancellationToken cancellationToken) => ReadAsync(ending: null, cancellationToken);

    /// <summary>Reads an engine for the last time, and ends it before that is saved: what passed while the disk takes its time would count for nobody.</summary>
    public Task EndAsync(IAsyncDisposable engine) => ReadAsync(engine, CancellationToken.None);

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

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

            Take(answer, _last);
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
        var now = new Dictionary<string, long>(StringComparer.Ordinal);
        var passed = new Dictionary<ulong, (ulong Up, ulong Down)>();
        foreach (EngineCount count in answer.Stat)
        {
            now[count.Name] = count.Value;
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
        _last = now;
        book.Add((uint)(time.GetUtcNow().ToUnixTimeMilliseconds() / TimeSpan.MillisecondsPerHour), [.. passed.Select(user => (user.Key, user.Value.Up, user.Value.Down))]);
    }
}
