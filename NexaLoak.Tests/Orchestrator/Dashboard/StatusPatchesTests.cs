using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Dashboard;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dashboard;

/// <summary>The bandwidth and the contents of the dashboard's stream.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class StatusPatchesTests
{
    [TestCase(3, 0.25)]
    [TestCase(100, 4)]
    [TestCase(1_000, 60)]
    public void Measurements_that_always_change_take_less_than_half_of_5_MB_an_hour(int servers, double stepSeconds)
    {
        var time = new ManualTimeProvider();
        var patches = new StatusPatches(time);
        JsonNode[] statuses = [.. Enumerable.Range(0, 7).Select(seed => Status(servers, seed))];
        patches.Next(statuses[0]);
        const int Steps = 60;
        long bytes = 0;

        for (int step = 1; step <= Steps; step++)
        {
            time.Advance(TimeSpan.FromSeconds(stepSeconds));
            bytes += (patches.Next(statuses[step % statuses.Length])?.Length + StatusPatches.FramingBytes) ?? 0;
        }

        Assert.That(bytes / 1e6 / TimeSpan.FromSeconds(Steps * stepSeconds).TotalHours, Is.InRange(1, 2.5));
    }

    [Test]
    public void A_crash_is_sent_at_once_and_measurements_follow()
    {
        var time = new ManualTimeProvider();
        var patches = new StatusPatches(time);
        patches.Next(Status(100, seed: 1));
        patches.Next(Status(100, seed: 2));
        JsonNode status = Status(100, seed: 2);
        status["servers"]![7]!["state"] = "crashed";
        status["servers"]![7]!["users"] = null;

        Assert.That(patches.Next(status), Does.StartWith("""{"servers":{"7":{"state":["crashed"]}},"at":["""));
        Assert.That(patches.Next(status), Is.Null);
        time.Advance(TimeSpan.FromSeconds(4));
        Assert.That(patches.Next(status), Does.StartWith("""{"at":["""));
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.That(patches.Next(status), Does.StartWith("""{"servers":{"7":{"users":[null]}},"at":["""));
    }

    private static JsonNode Status(int count, int seed)
    {
        var random = new Random(seed);
        IEnumerable<ServerStatus> servers = Enumerable
            .Range(1, count)
            .Select(number => new ServerStatus
            {
                Id = $"n{number}",
                Address = "192.0.2.1",
                Role = "exit",
                State = "healthy",
                Since = null,
                Published = true,
                Why = "",
                ReachedBy = [],
                NotReachedBy = [],
                Users = random.Next(1_000),
                Processor = random.Next(1_000) / 1e3,
                Memory = random.Next(1_000) / 1e3,
                ResponseMs = (uint)random.Next(300),
                MegabitsPerSecond = random.NextDouble(),
                LogIndex = (ulong)random.Next(),
            });
        return JsonSerializer.SerializeToNode(new { servers }, JsonSerializerOptions.Web)!;
    }
}
