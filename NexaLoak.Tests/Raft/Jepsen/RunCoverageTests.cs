using NUnit.Framework;
using Raft.Jepsen.Histories;
using Raft.Jepsen.Running;

namespace NexaLoak.Tests.Jepsen;

internal sealed class RunCoverageTests
{
    [TestCase(10, 10, 0, 1, null)]
    [TestCase(10, 10, 0, 0, "the fault 'pause' never happened")]
    [TestCase(9, 10, 0, 1, "only 9 of 9 reads")]
    [TestCase(10, 9, 0, 1, "only 9 of 9 writes")]
    [TestCase(10, 19, 2_000, 1, "only 19 of 2019 writes succeeded before the faults ended, and 20 are required")]
    public void A_run_needs_each_fault_and_results_from_before_the_recovery(int reads, int writes, int failed, int pauses, string? gap)
    {
        var time = new ManualTimeProvider();
        List<HistoryEvent> events = [];
        using var recorder = new HistoryRecorder(events, time);
        RecordedClient client = recorder.NewClient();
        Record(reads, () => ClientRequest.Read("k"), () => client.Ok());
        Record(writes, () => ClientRequest.Append("k", events.Count), () => client.Ok());
        Record(failed, () => ClientRequest.Append("k", events.Count), () => client.Fail("no leader"));
        time.Advance(TimeSpan.FromSeconds(1));
        Record(20, () => ClientRequest.Read("k"), () => client.Ok());
        Record(20, () => ClientRequest.Append("k", events.Count), () => client.Ok());

        var strikes = new Dictionary<string, int> { ["kill"] = 3, ["pause"] = pauses };
        string[] gaps = [.. RunCoverage.Of(new History(events), recorder.ElapsedNs, strikes).FindGaps()];

        Assert.That(gaps, Has.Length.EqualTo(gap is null ? 0 : 1).And.All.Contains(gap ?? ""));

        void Record(int count, Func<ClientRequest> request, Action end)
        {
            for (int i = 0; i < count; i++)
            {
                client.Invoke(request());
                end();
            }
        }
    }
}
