using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Traffic;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Traffic.CountingFleet;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Renewals and top-ups in the state machine. Anna's plan is 100 bytes for 30 days.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class PurchaseTests
{
    private const long Hour = TimeSpan.MillisecondsPerHour;

    [Test]
    public void A_year_of_purchases_loses_and_doubles_nothing([Values(0u, 7u, 30u)] uint resetDays, [Range(1, 8)] int seed)
    {
        var random = new Random(seed);
        CountingFleet fleet = Sell(resetDays);
        var account = new Account(resetDays * Day);
        for (long now = Start + Hour; now < Start + (365 * Day); now += random.Next(1, 200) * Hour)
        {
            account.Pass(now);
            (ulong bytes, long time) = ((ulong)random.Next(1, 90), random.Next(3) * 15 * Day);
            switch (random.Next(8))
            {
                case 0:
                    ulong plan = random.Next(3) == 0 ? bytes : 0;
                    SendWithRetry(
                        new()
                        {
                            Purchase = Purchase.Renewal,
                            AddMs = time,
                            AddBytes = plan,
                        }
                    );
                    account.Renew(now, time, plan);
                    break;
                case 1:
                    SendWithRetry(new() { Purchase = Purchase.TopUp, AddBytes = bytes });
                    account.Balance += now < account.Expiry ? (long)bytes : 0;
                    break;
                case 2 when random.Next(4) == 0:
                    SendWithRetry(new() { Patch = new() { ResetsUsage = true } });
                    account.StartPeriod(now);
                    break;
                default:
                    fleet.Pass(bytes, now);
                    account.Balance -= (long)bytes;
                    break;
            }

            Assert.That(
                (fleet.Anna.ExpiresUnixMs, fleet.Anna.QuotaBytes, Left(fleet, now), fleet.Anna.IsServed(now)),
                Is.EqualTo((account.Expiry, (ulong)account.Plan, account.Balance, now < account.Expiry && account.Balance > 0)),
                $"hour {(now - Start) / Hour}"
            );

            void SendWithRetry(ChangeUsers change)
            {
                Command command = ForAnna(change);
                (command.Action, command.RequestId) = ("extendUser", ByteString.CopyFrom([.. new byte[8], .. BitConverter.GetBytes(now)]));
                fleet.Send(command, now);
                fleet.Send(command, now + 1);
            }
        }
    }

    [Test]
    public void An_early_renewal_on_a_calendar_schedule_takes_the_next_month_in_advance()
    {
        CountingFleet fleet = Sell(resetDays: 0);
        fleet.Send(ForAnna(new() { ResetDayOfMonth = 1 }));
        long next = Quota.NextReset(fleet.Anna, Start);
        long following = Quota.NextReset(fleet.Anna, next);
        fleet.Pass(100);

        fleet.Send(ForAnna(new() { Purchase = Purchase.Renewal, AddMs = 90 * Day }), Start + 1);
        fleet.Pass(30, Start + Hour);

        Assert.That((Left(fleet, Start + Hour), Left(fleet, next), Left(fleet, following)), Is.EqualTo((70L, 70L, 100L)));
    }

    [Test]
    public void A_top_up_ends_with_the_period_of_a_new_schedule()
    {
        CountingFleet fleet = Sell(resetDays: 7);
        fleet.Send(ForAnna(new() { Purchase = Purchase.TopUp, AddBytes = 10 }));

        fleet.Send(ForAnna(new() { Patch = new() { ResetDays = 20 } }), Start + Day);

        Assert.That((Left(fleet, Start + (19 * Day)), Left(fleet, Start + (20 * Day))), Is.EqualTo((110L, 100L)));
    }

    [Test]
    public void A_second_renewal_can_be_taken_back()
    {
        CountingFleet fleet = Sell(resetDays: 0);
        fleet.Pass(70);
        fleet.Send(ForAnna(new() { Purchase = Purchase.Renewal, AddMs = 30 * Day }), Start + 1);
        fleet.Send(ForAnna(new() { Purchase = Purchase.Renewal, AddMs = 30 * Day }), Start + 2);

        fleet.Send(ForAnna(new() { AddMs = -30 * Day }), Start + 3);
        fleet.Send(ForAnna(new() { Purchase = Purchase.Refund, AddBytes = 100 }), Start + 4);

        Assert.That((fleet.Anna.ExpiresUnixMs, Left(fleet, Start + Day)), Is.EqualTo((Start + (60 * Day), 130L)));
    }

    [Test]
    public void A_prepaid_period_has_one_quota_and_its_top_up_from_the_first_use([Values(0, 20, 50)] int daysOnHold)
    {
        const long Megabyte = (long)FirstUse.Bytes;
        long firstUse = Start + (daysOnHold * Day) + Hour;
        CountingFleet fleet = Sell(resetDays: 30);
        fleet.Send(
            ForAnna(
                new()
                {
                    Patch = new() { HoldMs = 60 * Day, QuotaBytes = 100 * Megabyte },
                }
            )
        );
        fleet.Send(ForAnna(new() { Purchase = Purchase.TopUp, AddBytes = 10 * Megabyte }));

        fleet.Pass(30 * Megabyte, firstUse);

        Assert.That(
            (Left(fleet, firstUse), Left(fleet, firstUse + (30 * Day) - 1), Left(fleet, firstUse + (30 * Day))),
            Is.EqualTo((80 * Megabyte, 80 * Megabyte, 100 * Megabyte))
        );
    }

    [TestCase(Purchase.Renewal)]
    [TestCase(Purchase.TopUp)]
    public void Unlimited_data_stays_unlimited(Purchase purchase)
    {
        CountingFleet fleet = Sell(resetDays: 0);
        fleet.Send(ForAnna(new() { Patch = new() { QuotaBytes = 0 } }));

        fleet.Send(ForAnna(new() { Purchase = purchase, AddBytes = 10 }));

        Assert.That((fleet.Anna.QuotaBytes, fleet.Anna.TopUpBytes), Is.EqualTo((0UL, 0UL)));
    }

    [Test]
    public void Before_the_upgrade_is_finished_a_replica_does_what_an_older_one_does()
    {
        CountingFleet fleet = Sell(resetDays: 0);
        fleet.State = fleet.State with { AgreedKinds = [.. fleet.State.AgreedKinds.Where(kind => kind < 600)] };
        Assert.That(Purchases.AreEnabled(fleet.State), Is.False);

        fleet.Send(ForAnna(new() { Purchase = Purchase.TopUp, AddBytes = 10 }));

        Assert.That((fleet.Anna.QuotaBytes, fleet.Anna.TopUpBytes), Is.EqualTo((110UL, 0UL)));
    }

    private static CountingFleet Sell(uint resetDays)
    {
        var fleet = new CountingFleet();
        fleet.Send(
            ForAnna(
                new()
                {
                    Patch = new() { ExpiresUnixMs = Start + (30 * Day), ResetDays = resetDays },
                }
            )
        );
        return fleet;
    }

    private static long Left(CountingFleet fleet, long now) => (long)Quota.Limit(fleet.Anna, now) - (long)fleet.Used(now);

    private static Command ForAnna(ChangeUsers change)
    {
        (change.Patch ??= new()).Name = "anna";
        return new Command { ChangeUsers = change };
    }

    /// <summary>What the customer has paid for, as one balance and two dates.</summary>
    private sealed class Account(long interval)
    {
        private long _refill = Start + interval;

        public long Plan { get; private set; } = 100;

        public long Balance { get; set; } = 100;

        public long Expiry { get; private set; } = Start + (30 * Day);

        public void Pass(long now)
        {
            while (interval > 0 && _refill <= now)
            {
                StartPeriod(_refill);
            }
        }

        public void StartPeriod(long now) => (Balance, _refill) = (Plan, now + interval);

        public void Renew(long now, long time, ulong plan)
        {
            if (now >= Expiry && time == 0)
            {
                return;
            }

            Plan = plan > 0 ? (long)plan : Plan;
            if (now < Expiry)
            {
                (Balance, _refill, Expiry) = (Math.Max(Balance, 0) + Plan, _refill + interval, Expiry + time);
            }
            else
            {
                StartPeriod(now);
                Expiry = now + time;
            }
        }
    }
}
