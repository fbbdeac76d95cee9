using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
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
    public void Undoing_a_second_renewal_brings_back_the_reset_that_it_replaced()
    {
        CountingFleet fleet = Sell(resetDays: 30);
        fleet.Pass(70);
        fleet.Send(ForAnna(new() { Purchase = Purchase.Renewal, AddMs = 90 * Day }), Start + 1);
        FleetUser renewed = fleet.Anna;
        fleet.Send(ForAnna(new() { Purchase = Purchase.Renewal, AddMs = 90 * Day }), Start + 2);

        fleet.Send(Undo(fleet), Start + 3);

        Assert.That(fleet.Anna, Is.EqualTo(renewed));
        Assert.That((Left(fleet, Start + 3), Quota.NextReset(fleet.Anna, Start + 3)), Is.EqualTo((130L, Start + (60 * Day))));
    }

    [Test]
    public void An_undo_keeps_the_traffic_of_periods_that_only_the_undone_plan_has_ended()
    {
        CountingFleet fleet = Sell(resetDays: 30);
        var daily = new PlanRecord
        {
            Name = "daily",
            TermMs = 30 * Day,
            QuotaBytes = 50,
            ResetDays = 1,
        };
        fleet.Send(
            new Command
            {
                SavePlan = new SavePlan { Plan = daily, IsNew = true },
            }
        );
        fleet.Pass(1);
        fleet.Send(ForAnna(new() { Purchase = Purchase.Renewal, Plan = "daily" }), Start + 1);
        fleet.Pass(2, Start + 2);
        fleet.Pass(4, Start + Day + 2);
        fleet.Pass(8, Start + (2 * Day) + 2);

        fleet.Send(Undo(fleet), Start + (2 * Day) + 3);

        Assert.That((fleet.Used(Start + (3 * Day)), fleet.Anna.ResetDays, fleet.Anna.Plan), Is.EqualTo((15UL, 30U, "")));
    }

    [Test]
    public void An_undo_keeps_the_servers_shares_and_later_changes_of_other_settings()
    {
        CountingFleet fleet = Sell(resetDays: 0);
        fleet.Pass(10);
        fleet.Send(ForAnna(new() { Purchase = Purchase.Renewal, AddMs = 30 * Day }), Start + 1);
        fleet.Pass(20, Start + 2, server: 2);
        fleet.Send(
            ForAnna(
                new()
                {
                    Patch = new()
                    {
                        Devices = 3,
                        Groups = "vip",
                        Note = "moved",
                    },
                }
            ),
            Start + 3
        );

        fleet.Send(Undo(fleet), Start + 4);

        Assert.That(fleet.State.Traffic.Users[1].Latest.Shares, Is.EqualTo((UsageShare[])[new(1, 0, 10), new(2, 0, 20)]));
        Assert.That(
            (fleet.Anna.ExpiresUnixMs, fleet.Anna.Devices, fleet.Anna.Groups, fleet.Anna.Note),
            Is.EqualTo((Start + (30 * Day), 3U, "vip", "moved"))
        );
    }

    [Test]
    public void A_repeated_undo_takes_back_no_further_purchase_and_the_sale_stays()
    {
        CountingFleet fleet = Sell(resetDays: 0);
        fleet.Send(ForAnna(new() { Purchase = Purchase.TopUp, AddBytes = 10 }));
        Command undo = Undo(fleet);

        fleet.Send(undo);

        Assert.That(fleet.TrySend(undo).Code, Is.EqualTo("purchase_not_latest"));
        fleet.Send(Undo(fleet));
        Assert.That(fleet.TrySend(Undo(fleet)).Code, Is.EqualTo("nothing_to_undo"));
    }

    [Test]
    public void A_history_keeps_any_values_and_drops_its_oldest_entry([Range(1, 20)] int seed)
    {
        var random = new Random(seed);
        PurchaseEntry[] entries = [.. Enumerable.Range(1, PurchaseHistory.MaxEntries + 1).Select(Entry)];

        PurchaseHistory history = entries.Aggregate(default(PurchaseHistory), (all, entry) => all.Add(entry));

        Assert.That(PurchaseHistory.From(history.ToBytes()).Entries, Is.EqualTo(entries[1..]));

        long Number() => random.GetItems([0, 1, -1, Day, -30 * Day, long.MinValue, long.MaxValue, random.NextInt64()], 1)[0];
        string? Text() => random.GetItems([null, "", "shop", "Год"], 1)[0];
        PurchaseEntry Entry(int number) =>
            new(Start + number, (PurchaseKind)random.Next(7), Text() ?? "")
            {
                Plan = Text() ?? "",
                AddedMs = Number(),
                Bytes = Number(),
                Before = new(Number(), Number(), (ulong)Number(), (ulong)Number(), Number(), Number(), (uint)Number(), (uint)Number()),
                HoldAfterMs = Number(),
                StartsPeriod = Number() > 0,
                UsedBytes = (ulong)Number(),
                DayBytes = (ulong)Number(),
                OldPlan = Text(),
                OldTermMs = Number() > 0 ? random.Next(2) * Day : null,
                OldDevices = Number() > 0 ? (uint)Number() : null,
                OldGroups = Text(),
            };
    }

    [Test]
    public void An_exit_node_learns_nothing_of_plans_and_purchases()
    {
        CountingFleet fleet = Sell(resetDays: 0);
        FleetUsers known = fleet.State.Users;
        fleet.Send(
            new Command
            {
                SavePlan = new SavePlan
                {
                    Plan = new PlanRecord { Name = "gold" },
                    IsNew = true,
                },
            }
        );

        fleet.Send(ForAnna(new() { Plan = "gold" }));
        fleet.Send(ForAnna(new() { Purchase = Purchase.TopUp, AddBytes = 10 }));

        FleetData exit = Extract.For(fleet.State, "n2");
        Assert.That((fleet.Anna.Plan, fleet.Anna.History.Entries.Count), Is.EqualTo(("gold", 3)));
        Assert.That(exit.Plans, Is.Empty);
        Assert.That(exit.Users.ByNumber[1], Is.EqualTo(known.Nameless.ByNumber[1]).And.Property(nameof(FleetUser.History)).Default);
        Assert.That(ExitUsers.Changes(known, fleet.State.Users, usersPerPart: 10), Is.Empty);
    }

    [Test]
    public void Before_version_7_a_replica_stores_no_term_plan_or_history()
    {
        var fleet = new CountingFleet();
        fleet.State = fleet.State with { AgreedKinds = [.. fleet.State.AgreedKinds.Where(kind => kind < 700)], Users = FleetUsers.None };
        var anna = new UserRecord
        {
            Name = "anna",
            Id = $"{Guid.Empty}",
            HoldMs = Day,
            Plan = "gold",
            TermMs = Day,
            QuotaBytes = 5,
        };

        fleet.Send(new Command { SaveUsers = new SaveUsers { Users = { anna } } });
        fleet.Send(
            ForAnna(
                new()
                {
                    Purchase = Purchase.Renewal,
                    AddMs = Day,
                    Plan = "gold",
                    Repeats = true,
                }
            )
        );
        fleet.Send(ForAnna(new() { LimitBytes = 7 }));

        Assert.That(fleet.Anna.ToRecord() is { Plan: "", TermMs: 0, History.IsEmpty: true, HoldMs: 2 * Day, QuotaBytes: 5 });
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

    private static long Left(CountingFleet fleet, long now) =>
        (long)Balance.Of(fleet.Anna, fleet.State.Traffic, now).LimitBytes - (long)fleet.Used(now);

    private static Command Undo(CountingFleet fleet) =>
        new()
        {
            UndoPurchase = new UndoPurchase { User = fleet.Anna.Number, Purchase = fleet.Anna.History.Latest!.UnixMs },
        };

    private static Command ForAnna(ChangeUsers change)
    {
        (change.Patch ??= new()).Name = "anna";
        return new Command { ChangeUsers = change };
    }
}
