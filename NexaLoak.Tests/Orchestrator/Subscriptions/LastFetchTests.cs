using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Traffic;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>How a user's last fetch reaches the replicated state.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class LastFetchTests
{
    private static readonly ManualTimeProvider Time = new();
    private static readonly long Now = Time.GetUtcNow().ToUnixTimeMilliseconds();

    [Test]
    public void Many_fetches_are_one_entry_that_is_repeated_until_the_state_has_it()
    {
        var fleet = new CountingFleet();
        var fetches = new PendingFetches();
        fleet.Pass(40);
        fetches.Add(1, "curl/8.5.0", Now - 2);
        fetches.Add(1, "Happ/3.1.0/Android/17401234567", Now - 1);
        fetches.Add(1, SubscriptionQuery.OwnAgent, Now);
        fetches.Add(2, "an app of a removed user", Now);
        Assert.That(fetches.NextReport(fleet.State, Time)!.Fetches, Has.Count.EqualTo(1));
        ulong digest = fleet.State.Traffic.Users.Digest;

        fleet.Send(new Command { ReportFetches = fetches.NextReport(fleet.State, Time) }, Now);

        UserTraffic anna = fleet.State.Traffic.Users[1];
        Assert.That((anna.FetchedUnixMs, anna.App, fleet.Used()), Is.EqualTo((Now - 1, "Happ/3.1.0", 40UL)));
        Assert.That(fleet.State.Traffic.Users.Digest, Is.Not.EqualTo(digest));
        Assert.That(fetches.NextReport(fleet.State, Time), Is.Null);
    }

    [TestCase(-10, -5, "second")]
    [TestCase(-5, -10, "first")]
    [TestCase(-5, 10, "first")]
    [TestCase(10, -5, "second")]
    public void The_latest_fetch_counts_unless_it_is_in_the_future(int first, int second, string app)
    {
        var fleet = new CountingFleet();

        fleet.Send(Report(Now + first, "first"), Now + first);
        fleet.Send(Report(Now + second, "second"), Now);

        Assert.That(fleet.State.Traffic.Users[1].App, Is.EqualTo(app));
    }

    private static Command Report(long time, string app) =>
        new()
        {
            ReportFetches = new ReportFetches
            {
                Fetches =
                {
                    new UserFetch
                    {
                        User = 1,
                        TimeUnixMs = time,
                        App = app,
                    },
                },
            },
        };
}
