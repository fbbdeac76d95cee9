using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Users.ShopFleet;
using Offer = NexaLoak.Tests.Orchestrator.Users.AccountModel.Offer;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>A random year of one account on a real node. After each step, every interface must agree with a model.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
[Long]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class PurchaseYearTests
{
    private const long Hour = TimeSpan.MillisecondsPerHour;
    private const long Day = TimeSpan.MillisecondsPerDay;
    private const long Megabyte = 1 << 20;
    private const string Extend = "POST api/v2/users/anna/extend";

    private readonly Dictionary<string, Offer> _plans = [];
    private readonly List<(long Time, long Bytes)> _traffic = [];
    private readonly List<(AccountModel Before, long Time, string By, bool SetsLimit)> _purchases = [];
    private ShopFleet _shop = null!;
    private Random _random = null!;
    private AccountModel _anna = null!;

    private static IEnumerable<int> Seeds => Enumerable.Range(1, SeedCount.Of(20));

    private long Now => _shop.Now;

    [TestCaseSource(nameof(Seeds))]
    public async Task A_year_of_purchases_loses_and_doubles_nothing(int seed)
    {
        await using ShopFleet shop = _shop = await StartAsync();
        _random = new Random(seed);

        // A fixed year, because the months decide when calendar resets fall.
        long start = shop.Now = new DateTimeOffset(2060, 1, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeMilliseconds();
        await SellAsync();
        Func<Task>[] steps =
        [
            UseAsync,
            UseAsync,
            UseAsync,
            UseAsync,
            UseAsync,
            UndoAsync,
            UndoAsync,
            UndoAsync,
            BuyPlanAsync,
            RepeatAsync,
            RenewAsync,
            TopUpAsync,
            AddDaysAsync,
            ChangePlanAsync,
            SaveUnchangedAsync,
            AddDataInShopAsync,
            RenewInShopAsync,
            MoveAsync,
        ];
        List<string> done = [];
        for (long day = start + Day; day < start + (365 * Day); day += (_random.Next(25) == 0 ? 45 : _random.Next(1, 3)) * Day)
        {
            // Traffic comes last in its day, because an undo across a reset splits the usage by days.
            Func<Task> step = Any(steps);
            shop.Now = day + ((step.Method.Name == nameof(UseAsync) ? 23 : _random.Next(23)) * Hour);
            _anna = _anna.At(Now);
            await step();
            done.Add($"{(Now - start) / Hour}h {step.Method.Name}");
            await shop.AssertShowsAsync("anna", _anna, $"after {string.Join(", ", done.TakeLast(8))}: {_anna}");
        }
    }

    private T Any<T>(params T[] items) => items[_random.Next(items.Length)];

    private long AnySize() => _random.Next(1, 90) * Megabyte;

    private Offer AnyOffer()
    {
        (long time, int reset) = (Any(0, 7, 7, 7, 30, 30, 30, 90) * Day, Any(0, 0, 1, 7, 30, -1));
        long quota = _random.Next(8) == 0 ? 0 : AnySize();
        return new Offer(time, quota, Math.Max(reset, 0), reset < 0, Any(0, 2), Any("", "vip"), time > 0 && _random.Next(3) == 0);
    }

    private static JsonObject Settings(string name, Offer offer, string timeField) =>
        new()
        {
            ["name"] = name,
            [timeField] = offer.Time == 0 ? "never" : $"{offer.Time / Day}d",
            ["onHold"] = offer.IsOnHold,
            ["quotaBytes"] = offer.Quota,
            ["resetText"] = offer.IsMonthly ? "monthly" : $"{offer.ResetDays}",
            ["maxDevices"] = offer.Devices,
            ["groups"] = offer.Group.Length == 0 ? [] : new JsonArray(offer.Group),
        };

    private async Task SellAsync()
    {
        foreach (string name in (string[])["one", "two", "three"])
        {
            await SendAsync(_shop.Seller, "POST api/v2/plans", Settings(name, _plans[name] = AnyOffer(), "durationText"));
        }

        (string? plan, Offer offer) = Any<(string?, Offer)>(("one", _plans["one"]), (null, AnyOffer()));
        object sale = plan is null ? Settings("anna", offer, "expiresText") : """{ "name": "anna", "plan": "ONE" }""";
        await SendAsync(_shop.Seller, "POST api/v2/users", sale);
        _anna = AccountModel.Sell(plan, offer, Now);
    }

    private Task<ApiReply> ChangePlanAsync()
    {
        string name = Any([.. _plans.Keys]);
        JsonObject settings = Settings(name, _plans[name] = AnyOffer(), "durationText");
        settings.Remove("name");
        return SendAsync(_shop.Seller, $"PATCH api/v2/plans/{name}", settings);
    }

    private Task UseAsync()
    {
        _traffic.Add((Now, AnySize()));
        _anna = _anna.Use(_traffic[^1].Bytes, Now);
        return _shop.PassTrafficAsync("anna", _traffic[^1].Bytes);
    }

    private Task BuyPlanAsync()
    {
        string name = Any([.. _plans.Keys]);
        return PayAsync($$"""{ "kind": "renewal", "plan": "{{name}}" }""", _anna.Buy(name, _plans[name], Now));
    }

    private Task RepeatAsync() =>
        _anna.Plan is { } name ? PayAsync("""{ "kind": "renewal" }""", _anna.Buy(name, _plans[name], Now))
        : _anna.Terms.Time > 0 ? PayAsync("""{ "kind": "renewal" }""", _anna.Renew(_anna.Terms.Time, Now))
        : RefuseAsync("""{ "kind": "renewal" }""");

    private Task RenewAsync()
    {
        long time = Any(7, 15, 30) * Day;
        string? plan = _anna.Plan is { } name && _plans[name].Time == time ? name : null;
        return PayAsync($$"""{ "kind": "renewal", "days": {{time / Day}} }""", _anna.Renew(time, Now) with { Plan = plan });
    }

    private Task TopUpAsync()
    {
        long bytes = AnySize();
        string request = $$"""{ "kind": "top_up", "bytes": {{bytes}} }""";
        return _anna.IsExpired(Now)
            ? RefuseAsync(request)
            : PayAsync(request, _anna.Limit is null ? _anna : _anna with { Extra = _anna.Extra + bytes });
    }

    private Task AddDaysAsync() => PayAsync("""{ "by": "3d" }""", _anna.AddTime(3 * Day, Now));

    private async Task RefuseAsync(string request) =>
        Assert.That((await _shop.Seller.V2Async("POST", "users/anna/extend", request)).Status, Is.EqualTo(400));

    // A preview and a retry must not count.
    private async Task PayAsync(string request, AccountModel after)
    {
        ApiReply preview = await SendAsync(_shop.Seller, $"{Extend}?dryRun=true", request);
        await SendAsync(_shop.Seller, Extend, request, key: $"{Now}");
        ApiReply retry = await SendAsync(_shop.Seller, Extend, request, key: $"{Now}");
        Assert.That($"{preview.Json["balance"]}", Is.EqualTo($"{retry.Json["balance"]}"));
        Record(after, "test");
    }

    private void Record(AccountModel after, string by, bool setsLimit = false)
    {
        if (after != _anna)
        {
            _purchases.Add((_anna, Now, by, setsLimit));
            _purchases.RemoveRange(0, Math.Max(_purchases.Count - PurchaseHistory.MaxEntries, 0));
        }

        _anna = after;
    }

    // The model lives the time since the purchase again, without it. The fleet can do so for as long as it keeps the daily traffic.
    private async Task UndoAsync()
    {
        if (_purchases is not [.., var (before, time, by, _)] || Now - time >= (UserTraffic.MostDays - 1) * Day)
        {
            return;
        }

        JsonNode latest = (await SendAsync(_shop.Seller, "GET api/v2/users/anna")).Json["purchases"]![0]!;
        Assert.That((string?)latest["by"], Does.Contain(by));
        await SendAsync(_shop.Seller, "POST api/v2/users/anna/undo-purchase", new JsonObject { ["purchase"] = (long)latest["id"]! });
        _purchases.RemoveAt(_purchases.Count - 1);
        _anna = _traffic.Where(use => use.Time > time).Aggregate(before, (anna, use) => anna.At(use.Time).Use(use.Bytes, use.Time)).At(Now);
    }

    private async Task SaveUnchangedAsync()
    {
        string before = await ReadAsync();
        await SendAsync(_shop.Bot, "PUT api/user/anna", (await SendAsync(_shop.Bot, "GET api/user/anna")).Body);
        Assert.That(await ReadAsync(), Is.EqualTo(before));

        // The node records an earlier step's fetch of the subscription in the background.
        async Task<string> ReadAsync()
        {
            JsonObject user = (await SendAsync(_shop.Seller, "GET api/v2/users/anna")).Json.AsObject();
            user.Remove("lastFetchAt");
            user.Remove("lastFetchApp");
            user.Remove("connectionProblems");
            return user.ToJsonString();
        }
    }

    private async Task AddDataInShopAsync()
    {
        long? read = (long?)(await SendAsync(_shop.Bot, "GET api/user/anna")).Json["data_limit"];
        await SetLimitInShopAsync((read ?? 0) + AnySize(), _anna.Expiry);
    }

    // Some bots reset first, and others last. Either way the customer must get the size that was bought.
    private async Task RenewInShopAsync()
    {
        (long size, long expiry, bool resetsFirst) = (AnySize() + 1, _anna.Hold > 0 ? 0 : Now + (30 * Day), Any(true, false));
        await (resetsFirst ? ResetInShopAsync() : SetLimitInShopAsync(size, expiry));
        await (resetsFirst ? SetLimitInShopAsync(size, expiry) : ResetInShopAsync());
        Assert.That(_anna.Left, Is.EqualTo(size));
    }

    private async Task SetLimitInShopAsync(long limit, long expiry)
    {
        await SendAsync(_shop.Bot, "PUT api/user/anna", new JsonObject { ["data_limit"] = limit, ["expire"] = expiry / 1_000 });
        Record(_anna.SetLimit(limit) with { Expiry = expiry }, "shop", setsLimit: limit != _anna.Limit);
    }

    private async Task ResetInShopAsync()
    {
        await SendAsync(_shop.Bot, "POST api/user/anna/reset");
        long quota = _purchases is [.., { SetsLimit: true }] ? _anna.Limit!.Value : _anna.Terms.Quota;
        Record(_anna.Reset(Now) with { Terms = _anna.Terms with { Quota = quota } }, "shop");
    }

    // The year goes on with the imported account, so a wrong schedule or term shows later.
    private async Task MoveAsync()
    {
        string file = (await SendAsync(_shop.Seller, $"GET api/v2/user-exports/{Any("csv", "json")}")).Body;
        await SendAsync(_shop.Seller, "DELETE api/v2/users/anna");
        JsonNode report = (await SendAsync(_shop.Seller, "POST api/v2/user-imports?overwrite=true", file)).Json;
        Assert.That((bool)report["complete"]!, $"{report}");
        _purchases.Clear();
    }
}
