using System.Text.Json;
using NexaLoak.Tests.Storage;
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
        using var node = new ServedNode(settings.Environment);
        await node.ReadyAsync();

        settings.Suspend(TimeSpan.FromHours(1));

        await Eventually.Holds(() => node.Output.Any(line => line.Contains("the node stood still for 3600", StringComparison.Ordinal)), "the node tells of it");
        (int code, JsonElement answer) = await node.PostAsync("/v1/operations", """{"op":"append","key":"list","value":1}""");
        Assert.That((code, answer.GetProperty("outcome").GetString()), Is.EqualTo((200, "ok")), "who leads alone has lost nothing");
        Assert.That(await node.TerminateAsync(), Is.Zero);
    }
}
