using NUnit.Framework;
using Raft.Jepsen.Checking;
using Raft.Jepsen.Histories;
using Raft.Jepsen.Reports;

namespace NexaLoak.Tests.Jepsen.Reports;

internal sealed class FindingTimelineTests
{
    [Test]
    public void A_timeline_has_the_operations_and_only_the_faults_and_leaders_around_them()
    {
        var time = new ManualTimeProvider();
        List<HistoryEvent> events = [];
        using var recorder = new HistoryRecorder(events, time);
        RecordedClient client = recorder.NewClient();
        Action[] eachSecond =
        [
            () => recorder.Nemesis("start-kill", [3]),
            () => recorder.Nemesis("stop-kill", [3]),
            .. Enumerable.Repeat(static () => { }, 3),
            () => recorder.Nemesis("start-partition", [1, 2], "halves"),
            () => client.Invoke(ClientRequest.Append("k", 7) with { Node = 2 }),
            () => client.Ok(),
            () => client.Invoke(ClientRequest.Read("k") with { Node = 1 }),
            () => client.Ok(new ListValue([])),
            () => recorder.Nemesis("stop-partition", [1, 2]),
        ];
        foreach (Action step in eachSecond)
        {
            step();
            time.Advance(TimeSpan.FromSeconds(1));
        }

        var history = new History(events);
        LeaderSighting[] leaders = [new(0, 3, 1), new(2_000_000_000, 1, 2), new(6_500_000_000, 2, 3), new(7_500_000_000, 2, 3)];
        Finding finding = new HistoryChecker().Check(history).Findings.First();

        Assert.That(
            FindingTimeline.Write(finding, history, leaders).Split('\n')[1..].Select(static line => line.Trim()),
            Is.EqualTo(
                (string[])
                    [
                        "2.000 s  node 1 leads term 2",
                        "5.000 s  fault 'partition' on nodes 1, 2 begins (halves)",
                        "6.000 s  process 0 asks node 2: append k 7",
                        "6.500 s  node 2 leads term 3",
                        "7.000 s  process 0 has the result: append k 7 -> ok",
                        "8.000 s  process 0 asks node 1: read k",
                        "9.000 s  process 0 has the result: read k -> []",
                    ]
            )
        );
    }
}
