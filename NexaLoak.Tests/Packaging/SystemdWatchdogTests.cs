using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Hosting;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging;

/// <summary>The heartbeats for systemd.</summary>
[Platform("Linux")]
[Parallelizable]
internal sealed class SystemdWatchdogTests
{
    [Test]
    public async Task Heartbeats_continue_after_failed_work_and_stop_with_work_that_hangs()
    {
        string name = Guid.NewGuid().ToString();
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint($"\0{name}"));
        var work = new Queue<Task>([Task.CompletedTask, Task.FromException(new IOException()), new TaskCompletionSource().Task]);

        await using (new SystemdWatchdog(new SystemdSocket($"@{name}", NullLogger.Instance), TimeSpan.FromMilliseconds(10), work.Dequeue))
        {
            await Eventually.Holds(() => work.Count == 0, "the work hangs");
        }

        List<string> received = [];
        for (byte[] buffer = new byte[100]; systemd.Available > 0; )
        {
            received.Add(Encoding.UTF8.GetString(buffer, 0, await systemd.ReceiveAsync(buffer)));
        }

        Assert.That(received, Is.EqualTo(["WATCHDOG=1", "WATCHDOG=1"]));
    }
}
