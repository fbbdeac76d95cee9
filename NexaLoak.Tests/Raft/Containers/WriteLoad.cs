using System.Collections.Concurrent;
using System.Net;
using NUnit.Framework;

namespace NexaLoak.Tests.Containers;

/// <summary>Writes distinct keys through all running pods in turn, and remembers those that were acknowledged.</summary>
internal sealed class WriteLoad : IAsyncDisposable
{
    private readonly PodSet _pods;
    private readonly ConcurrentQueue<int> _acknowledged = [];
    private readonly Task _writers;
    private volatile bool _isStopped;
    private int _lastKey;

    public WriteLoad(PodSet pods, int writers, TimeSpan interval)
    {
        _pods = pods;
        _writers = Task.WhenAll(Enumerable.Range(0, writers).Select(_ => Task.Run(() => WriteAsync(interval))));
    }

    public int Acknowledged => _acknowledged.Count;

    /// <summary>Waits until a write that begins after this call is acknowledged.</summary>
    public Task ProgressAsync()
    {
        int last = Volatile.Read(ref _lastKey);
        return Eventually.Holds(() => _acknowledged.Any(key => key > last), "the cluster acknowledges a new write");
    }

    /// <summary>Stops writing, and reads every acknowledged key from a pod's own state machine.</summary>
    public async Task VerifyAsync(Pod pod)
    {
        await DisposeAsync();
        await Parallel.ForEachAsync(_acknowledged, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (key, _) =>
        {
            (HttpStatusCode Status, string Body) read = default;
            await Eventually.HoldsAsync(
                async () =>
                    (read = await pod.SendAsync(HttpMethod.Get, $"/kv/{key}")).Status is HttpStatusCode.OK or HttpStatusCode.NotFound,
                "the pod serves a read"
            );
            Assert.That(read, Is.EqualTo((HttpStatusCode.OK, $"v{key}")));
        });
    }

    public async ValueTask DisposeAsync()
    {
        _isStopped = true;
        await _writers;
    }

    private async Task WriteAsync(TimeSpan interval)
    {
        using var pace = new PeriodicTimer(interval);
        while (!_isStopped && await pace.WaitForNextTickAsync())
        {
            int key = Interlocked.Increment(ref _lastKey);
            if (
                _pods.Running is { Length: > 0 } running
                && (await running[key % running.Length].SendAsync(HttpMethod.Put, $"/kv/{key}?value=v{key}")).Status == HttpStatusCode.OK
            )
            {
                _acknowledged.Enqueue(key);
            }
        }
    }
}
