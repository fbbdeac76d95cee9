using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Features.Health;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>A watcher that lacks CPU finds its timeout expired, although the answer has been waiting for it.</summary>
[Parallelizable]
internal sealed class StarvedWatcherTests
{
    [TestCase(true, ProbeResult.Success)]
    [TestCase(false, ProbeResult.Silence)]
    public async Task It_judges_by_what_has_arrived(bool answers, ProbeResult expected)
    {
        using var service = new TcpListener(IPAddress.Loopback, 0);
        service.Start();

        ProbeResult result = await ServiceProbe.AskAsync(service.LocalEndpoint, new(), new StarvedClock(Serve), CancellationToken.None);

        Assert.That(result, Is.EqualTo(expected));

        void Serve()
        {
            if (answers && service.Pending())
            {
                using Socket connection = service.AcceptSocket();
                connection.Shutdown(SocketShutdown.Send);
            }
        }
    }

    // The process stalls whenever it sets a timer, until that timer is due.
    private sealed class StarvedClock(Action meanwhile) : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            meanwhile();
            callback(state);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }
    }
}
