using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using NUnit.Framework;
using Raft.Jepsen.Running.Faults;

namespace NexaLoak.Tests.Jepsen;

/// <summary>A real node on a machine that seems to have been suspended.</summary>
[Long]
internal sealed class SuspendedNodeTests
{
    [Test]
    public async Task A_node_notices_a_suspension_that_its_timers_have_not_seen()
    {
        using var directory = new TempDirectory();
        using var settings = new FaultSettings(Shims.Compile(directory.Path), Path.Combine(directory.Path, "faults"), directory.Path);
        long began = Stopwatch.GetTimestamp();
        using var node = new ServedNode(settings.Environment);
        await node.ReadyAsync();

        settings.Suspend(TimeSpan.FromHours(1));

        const string Report = "the node was paused for ";
        string? told = null;
        await Eventually.Holds(
            () => (told = node.Output.FirstOrDefault(line => line.Contains(Report, StringComparison.Ordinal))) is not null,
            "the node tells of it");

        // The silence includes the real time since the node's last tick.
        double seconds = double.Parse(told!.Split(Report)[1].Split(' ')[0], CultureInfo.InvariantCulture);
        Assert.That(seconds, Is.InRange(3600, 3600 + Stopwatch.GetElapsedTime(began).TotalSeconds));
        (int code, JsonElement answer) = await node.PostAsync("/v1/operations", """{"op":"append","key":"list","value":1}""");
        Assert.That((code, answer.GetProperty("outcome").GetString()), Is.EqualTo((200, "ok")), "who leads alone has lost nothing");
        Assert.That(await node.TerminateAsync(), Is.Zero);
    }
}
