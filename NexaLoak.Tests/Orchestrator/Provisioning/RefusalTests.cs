using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Clouds;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>After a provider's refusal the fleet skips only what it concerns, orders elsewhere, and shows the error.</summary>
[Parallelizable(ParallelScope.All)]
[Slow]
public sealed class RefusalTests
{
    private const string OneMore = """ "scale": { "least": 4, "most": 9 }, "setUp": ["mine.sh"], """;
    private const string TwoProviders = "one=token two=other";

    [TestCase("offers a", "Invalid", "Region", "one/a", "one/b small")]
    [TestCase("offers", "Unauthorized", "Provider", "one", "two/a small")]
    [TestCase("offers", "Transient", "Provider", "one", "two/a small")]
    [TestCase("list", "Unauthorized", "Provider", "one", "two/a small")]
    [TestCase("list", "Transient", "Provider", "one", "two/a small")]
    [TestCase("create a small", "SoldOut", "Size", "one/a/small", "one/a large")]
    [TestCase("create a", "Invalid", "Region", "one/a", "one/b small")]
    [TestCase("create", "Quota", "Provider", "one", "two/a small")]
    [TestCase("create", "Transient", "Provider", "one", "two/a small")]
    public async Task A_replacement_skips_only_what_was_refused(string call, string kind, string scope, string paused, string ordered)
    {
        await using var fleet = new RentingFleet();
        fleet.Cloud.Refusal = Refusing(call, Enum.Parse<CloudFailure>(kind), Enum.Parse<CloudFailureScope>(scope));
        fleet.Start(entries: TwoProviders);
        fleet.Crash(2);

        Machine machine = await UntilCreatedAsync(fleet);

        Assert.That($"{machine.Place} {machine.Size}", Is.EqualTo(ordered));
        Assert.That(fleet.Fleet.Machines.Closed.Keys, Is.EqualTo([paused]));
        Assert.That(fleet.Messages.Warnings, Has.Some.StartsWith($"Orders skip {paused} for ").And.Contains("no way"));
        ServerOrder sent = fleet.Cloud.Servers.Concat(fleet.Cloud.Other!.Servers).Single().Order;
        Assert.That((sent.Size, sent.Image), Is.EqualTo((machine.Size, machine.Size == "large" ? "debian-large" : "debian")));
    }

    [Test]
    public async Task Refused_orders_do_not_use_up_the_tries_or_order_a_second_server([Values] bool isReplacement)
    {
        await using var fleet = new RentingFleet();
        fleet.Cloud.Refusal = Refusing("create", CloudFailure.SoldOut, CloudFailureScope.Size);
        fleet.Start(more: isReplacement ? """ "replaceAfterMinutes": 0, "setUp": ["mine.sh"], """ : OneMore, entries: TwoProviders);
        if (isReplacement)
        {
            fleet.Crash(2);
        }

        Machine machine = await UntilCreatedAsync(fleet);
        await fleet.PassAsync(minutes: 2);

        Assert.That((machine.Place, machine.Tries), Is.EqualTo(("two/a", 5)));
        Assert.That(fleet.Machines, Has.Count.EqualTo(5));
    }

    [Test]
    public async Task A_provider_that_drops_the_labels_is_paused_for_hours()
    {
        await using var fleet = new RentingFleet();
        fleet.Cloud.Refusal = call => call.StartsWith("create", StringComparison.Ordinal) ? CloudMark.Missing("one", "a server") : null;
        fleet.Start(entries: TwoProviders);
        fleet.Crash(2);

        Machine machine = await UntilCreatedAsync(fleet);

        long inFiveHours = machine.OrderedUnixMs + 5 * TimeSpan.MillisecondsPerHour;
        Assert.That(fleet.Fleet.Machines.PauseOf("one", inFiveHours)?.Reason, Does.Contain("without the fleet's labels"));
    }

    [Test]
    [Long]
    public async Task A_server_that_the_provider_fails_to_start_is_deleted_and_its_size_skipped()
    {
        await using var fleet = new RentingFleet();
        fleet.Cloud.Refusal = Refusing("start m1", CloudFailure.SoldOut, CloudFailureScope.Size);
        fleet.Cloud.Boot = TimeSpan.FromHours(1);
        fleet.Start(more: OneMore);

        await fleet.UntilAsync(() => fleet.Cloud.Servers is [{ Order.Size: "large" }], "only a server of the next size exists");

        Assert.That(fleet.Fleet.Machines.Closed.Keys, Is.EqualTo(["one/a/small"]));
        Assert.That(fleet.Machines.Single(machine => machine.MachineId == "m1").Failure, Is.EqualTo("no way"));
    }

    [Test]
    public async Task Until_an_upgrade_is_finished_a_refused_size_pauses_its_region()
    {
        await using var fleet = new RentingFleet(isUpgradeFinished: false);
        fleet.Cloud.Refusal = Refusing("create a", CloudFailure.SoldOut, CloudFailureScope.Size);
        fleet.Start(more: OneMore);

        Machine machine = await UntilCreatedAsync(fleet);

        Assert.That((machine.Place, machine.Size), Is.EqualTo(("one/b", "")), "an earlier version would not store the size");
        Assert.That(fleet.Fleet.Machines.Closed.Keys, Is.EqualTo(["one/a"]));
    }

    [Test]
    public async Task An_offer_past_the_budget_gives_way_to_a_cheaper_region()
    {
        await using var fleet = new RentingFleet();
        fleet.Cloud.Prices["a"] = 20_000;
        fleet.Start(more: OneMore);

        Assert.That((await UntilCreatedAsync(fleet)).Place, Is.EqualTo("one/b"));
    }

    [Test]
    public async Task A_lack_of_capacity_raises_an_alert_that_outlasts_the_leader_and_ends_with_a_server()
    {
        await using var fleet = new RentingFleet();
        int calls = 0;
        fleet.Cloud.Refusal = call =>
            call.StartsWith("offers", StringComparison.Ordinal) && Interlocked.Increment(ref calls) > 0
                ? new CloudException(CloudFailure.Unauthorized, "the token is revoked")
                : null;
        fleet.Start(more: OneMore);
        await fleet.UntilAsync(() => fleet.Fleet.Machines.Shortage is not null, "the shortage is recorded");
        long since = fleet.Fleet.Machines.Shortage!.SinceUnixMs;

        fleet.ChangeLeader();
        await fleet.UntilAsync(() => fleet.Alerts.Contains("lacks capacity", StringComparison.Ordinal), "the operator is alerted");

        Assert.That(fleet.Alerts, Does.Match("minimum is 4.*one: the token is revoked").And.Contain("Provisioning at one is suspended"));
        Assert.That(Obstacles(fleet), Has.Some.Contains("the token is revoked"));
        Assert.That((fleet.Fleet.Machines.Shortage!.SinceUnixMs, calls), Is.EqualTo((since, 1)));

        fleet.Cloud.Refusal = _ => null;
        fleet.Send(new Command { LiftPauses = new LiftPauses() });
        await fleet.UntilAsync(() => fleet.Fleet.Machines.Shortage is null, "the shortage ends");
        Assert.That((fleet.Cloud.Made, fleet.Alerts), Is.EqualTo((1, "")));
    }

    [Test]
    public async Task The_next_leader_keeps_to_a_rate_limit()
    {
        await using var fleet = new RentingFleet();
        long limitedAt = 0;
        int early = 0;
        TimeSpan delay = TimeSpan.FromSeconds(100);
        fleet.Cloud.Refusal = call =>
        {
            if (!call.StartsWith("create", StringComparison.Ordinal))
            {
                return null;
            }

            if (limitedAt == 0)
            {
                limitedAt = Now(fleet);
                return new CloudException(CloudFailure.Busy, "too many requests", delay);
            }

            early += Now(fleet) - limitedAt < delay.TotalMilliseconds ? 1 : 0;
            return null;
        };
        fleet.Start(more: OneMore);
        await fleet.UntilAsync(() => fleet.Fleet.Machines.Closed.ContainsKey("one"), "the rate limit is recorded");

        fleet.ChangeLeader();
        await UntilCreatedAsync(fleet);

        Assert.That(early, Is.Zero);
    }

    [Test]
    public async Task An_operators_order_fails_when_no_place_takes_it()
    {
        await using var fleet = new RentingFleet();
        fleet.Cloud.Refusal = Refusing("create", CloudFailure.Quota, CloudFailureScope.Provider);
        fleet.Start();
        await fleet.UntilAsync(() => fleet.Fleet.Machines.Limits is not null, "the limits are known");
        string id = (await fleet.Orders.CreateAsync(new CreateOrderRequest(), default)).Id;

        await fleet.UntilAsync(() => OrderMapping.ToResponse(fleet.Fleet, id, Now(fleet)).State == OrderResponse.Failed, "it fails");

        Assert.That(OrderMapping.ToResponse(fleet.Fleet, id, Now(fleet)).Failure, Is.EqualTo("no way"));
    }

    [Test]
    public async Task A_banned_server_whose_new_address_is_refused_is_replaced()
    {
        await using var fleet = new RentingFleet();
        fleet.Cloud.Refusal = Refusing("add-address", CloudFailure.Quota, CloudFailureScope.Provider);
        fleet.Start();
        Machine machine = await fleet.ProvisionAsync();

        fleet.Ban(machine.Name);
        await fleet.UntilAsync(() => fleet.Machines.Count == 2, "a replacement is ordered");

        Assert.That(Obstacles(fleet), Has.Member("one-1 did not get a new address: no way"));
        Assert.That(fleet.Messages.Warnings, Has.Member("one-1 did not get a new address: no way"));
    }

    [Test]
    public async Task A_server_that_takes_twelve_minutes_to_start_is_kept()
    {
        await using var fleet = new RentingFleet();
        fleet.Cloud.Boot = TimeSpan.FromMinutes(12);
        fleet.Start(more: OneMore);
        await UntilCreatedAsync(fleet);

        await fleet.PassAsync(minutes: 12);
        await fleet.UntilSettledAsync();

        Assert.That(fleet.Cloud.Made, Is.EqualTo(1));
    }

    private static long Now(RentingFleet fleet) => fleet.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private static IReadOnlyList<string> Obstacles(RentingFleet fleet) => CloudObstacles.Of(fleet.Plans.Current, fleet.Fleet, Now(fleet));

    private static Func<string, CloudException?> Refusing(string prefix, CloudFailure kind, CloudFailureScope scope) =>
        call => call.StartsWith(prefix, StringComparison.Ordinal) ? new CloudException(kind, "no way") { Scope = scope } : null;

    private static async Task<Machine> UntilCreatedAsync(RentingFleet fleet)
    {
        await fleet.UntilAsync(() => fleet.Machines.Any(machine => machine.MachineId.Length > 0), "a server is created");
        return fleet.Machines.Single(machine => machine.MachineId.Length > 0);
    }
}
