using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>Which subscriptions an exit node repeats while no voter answers.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ExitSubscriptionsTests : IVoterSubscriptions
{
    private const long HourMs = 3_600_000;

    private static readonly long Start = new ManualTimeProvider().GetUtcNow().ToUnixTimeMilliseconds();
    private static readonly FleetUser Anna = new()
    {
        Name = "1",
        Number = 1,
        Id = "id",
        PanelToken = "*0",
    };
    private static readonly Subscription Links = new("text/plain", new Dictionary<string, string>(), "links") { ServedUser = 1 };

    private readonly ManualTimeProvider _time = new();
    private readonly FleetState _state = new();
    private readonly ExitSubscriptions _subscriptions;
    private Subscription? _answer;
    private TaskCompletionSource<Subscription?>? _slowVoter;

    public ExitSubscriptionsTests() => _subscriptions = new ExitSubscriptions(this, new SubscriptionCache(), _state, _time);

    private static IEnumerable<TestCaseData> Invalid =>
        [
            new TestCaseData([null]).SetArgDisplayNames("removed"),
            new TestCaseData(Anna with { IsOff = true }).SetArgDisplayNames("disabled"),
            new TestCaseData(Anna with { ExpiresUnixMs = Start }).SetArgDisplayNames("expired"),
            new TestCaseData(Anna with { UsedUpUntilUnixMs = long.MaxValue }).SetArgDisplayNames("over quota"),
            new TestCaseData(Anna with { Id = "new", LastId = "id", LastIdUntilUnixMs = long.MaxValue }).SetArgDisplayNames("renewed"),
            new TestCaseData(Anna with { Credentials = ProtocolCredentials.None.With("trojan", "new") }).SetArgDisplayNames(
                "given another password"
            ),
            new TestCaseData(Anna with { Groups = "staff" }).SetArgDisplayNames("in another group"),
        ];

    Task<Subscription?> IVoterSubscriptions.FindAsync(SubscriptionQuery query, TimeSpan timeout, CancellationToken cancellationToken) =>
        _slowVoter?.Task ?? Task.FromResult<Subscription?>(_answer ?? throw new OperatorException("No voter answers."));

    [TestCase("id")]
    [TestCase("signed-by-another-panel")]
    public async Task It_repeats_the_same_form_in_any_network(string token)
    {
        await ServeOnceAsync(Anna, token);

        Subscription? again = await _subscriptions.FindAsync(
            new SubscriptionQuery(token) { Network = "other", Agent = "v2rayNG" },
            default
        );

        Assert.That(again, Is.EqualTo(Links));
        AssertNone(new SubscriptionQuery(token) { Agent = "clash-verge" });
        AssertNone(new SubscriptionQuery(token) { Form = "assign" });
        AssertNone(new SubscriptionQuery("another"));
    }

    [TestCase("id")]
    [TestCase("signed-by-another-panel")]
    public async Task Where_hardware_IDs_count_an_answer_is_repeated_only_to_its_device(string token)
    {
        var phone = new SubscriptionQuery(token) { Device = new ClientDevice("phone", "") };
        Know(Anna with { Devices = 1 }, mode: HardwareIdMode.Require);
        _answer = Links;
        await _subscriptions.FindAsync(phone, default);
        _answer = null;

        Assert.That(await _subscriptions.FindAsync(phone, default), Is.EqualTo(Links));
        AssertNone(phone with { Device = new ClientDevice("tablet", "") });
        AssertNone(phone with { Device = ClientDevice.None });
    }

    [Test]
    public async Task At_a_replaced_panels_URL_an_app_gets_only_an_answer_in_the_format_that_it_kept()
    {
        const string Config = """
            {
              "nexaloak": { "panelUrls": { "formats": { "Happ": "links" } } },
              "inbounds": [{ "port": 443, "protocol": "vless" }],
              "outbounds": [{ "protocol": "freedom" }]
            }
            """;
        await ServeOnceAsync(Anna, "signed-by-another-panel");
        var happ = new SubscriptionQuery("signed-by-another-panel") { Agent = "Happ/3.5.0" };
        AssertNone(happ);

        Know(Anna, config: Config);

        Assert.That(await _subscriptions.FindAsync(happ, default), Is.EqualTo(Links));
    }

    [TestCaseSource(nameof(Invalid))]
    public async Task Not_for_a_user_who_is(FleetUser? changed)
    {
        await ServeOnceAsync(Anna, "id");
        Know(changed);
        AssertNone(new SubscriptionQuery("id"));
    }

    [Test]
    public async Task A_repeated_request_needs_no_voter_until_the_user_changes_or_the_answer_ages()
    {
        var query = new SubscriptionQuery("id");
        await ServeOnceAsync(Anna, "id");
        _answer = Links with { Body = "second" };
        Know(Anna with { });
        Assert.That(await _subscriptions.FindAsync(query, default), Is.SameAs(Links));

        Know(Anna with { ExpiresUnixMs = Start + HourMs });
        Assert.That(await _subscriptions.FindAsync(query, default), Is.SameAs(_answer));

        _answer = Links with { Body = "third" };
        _time.Advance(CachedSubscription.FreshFor);
        Assert.That(await _subscriptions.FindAsync(query, default), Is.SameAs(_answer));
    }

    [Test]
    public async Task Each_language_has_its_own_page()
    {
        var page = new SubscriptionQuery("id") { Accept = "text/html" };
        Know(Anna);
        foreach (string language in (string[])["fa", "ru"])
        {
            _answer = Links with { Body = language };
            Assert.That((await _subscriptions.FindAsync(page with { Language = language }, default))!.Body, Is.EqualTo(language));
        }
    }

    [Test]
    public async Task Each_system_has_its_own_page()
    {
        Know(Anna);
        foreach (string agent in (string[])["Mozilla/5.0 (Linux; Android 10; K)", "Mozilla/5.0 (iPhone)"])
        {
            _answer = Links with { Body = agent };
            var page = new SubscriptionQuery("id") { Accept = "text/html", Agent = agent };
            Assert.That((await _subscriptions.FindAsync(page, default))!.Body, Is.EqualTo(agent));
        }
    }

    [Test]
    public async Task Strangers_who_wait_for_a_slow_voter_neither_delay_cached_answers_nor_displace_users()
    {
        await ServeOnceAsync(Anna, "id");
        _time.Advance(CachedSubscription.FreshFor);
        _slowVoter = new TaskCompletionSource<Subscription?>();
        Task[] strangers =
        [
            .. Enumerable.Range(0, ExitSubscriptions.MaxWaiting).Select(number => _subscriptions.FindAsync(new($"x{number}"), default)),
        ];

        Assert.That(strangers.Count(call => call.Exception is not null), Is.EqualTo(ExitSubscriptions.MaxWaiting / 2));
        Assert.That(_subscriptions.FindAsync(new("id"), default).IsCompletedSuccessfully, Is.True);
        Task<Subscription?> uncached = _subscriptions.FindAsync(new("id") { Form = "clash" }, default);
        _slowVoter.SetResult(Links);
        Assert.That(await uncached, Is.SameAs(Links));
    }

    [Test]
    public async Task Not_at_an_old_URL_after_its_grace_period()
    {
        await ServeOnceAsync(Anna with { LastId = "old", LastIdUntilUnixMs = Start + HourMs }, "old");
        Assert.That(await _subscriptions.FindAsync(new SubscriptionQuery("old"), default), Is.Not.Null);
        _time.Advance(TimeSpan.FromMilliseconds(HourMs));
        AssertNone(new SubscriptionQuery("old"));
    }

    [Test]
    public async Task A_token_is_repeated_and_the_one_before_it_until_its_grace_period_ends()
    {
        FleetUser user = Anna with { PanelToken = "", Token = "new", LastId = "x", LastToken = "old", LastIdUntilUnixMs = Start + HourMs };
        await ServeOnceAsync(user, "new");
        await ServeOnceAsync(user, "old");
        Assert.That(await _subscriptions.FindAsync(new SubscriptionQuery("old"), default), Is.Not.Null);
        _time.Advance(TimeSpan.FromMilliseconds(HourMs));
        AssertNone(new SubscriptionQuery("old"));
        Assert.That(await _subscriptions.FindAsync(new SubscriptionQuery("new"), default), Is.Not.Null);
    }

    [Test]
    public async Task Not_for_another_VPN_config_and_not_forever()
    {
        await ServeOnceAsync(Anna, "id");
        Know(Anna, configVersion: 2);
        AssertNone(new SubscriptionQuery("id"));

        await ServeOnceAsync(Anna, "id");
        _time.Advance(CachedSubscription.MaxAge);
        AssertNone(new SubscriptionQuery("id"));
    }

    [Test]
    public async Task Not_an_answer_without_working_links_nor_the_one_before_it()
    {
        await ServeOnceAsync(Anna, "id");
        await ServeOnceAsync(Anna, "id", Links with { Body = "This account is disabled", ServedUser = 0 });
        AssertNone(new SubscriptionQuery("id"));
    }

    [Test]
    public void The_cache_evicts_what_was_served_longest_ago()
    {
        var cache = new SubscriptionCache(maxBytes: 50_000);
        foreach (string key in (string[])["a", "b", "a", "c"])
        {
            cache.Store(new CachedSubscription(key, Links with { Body = new string('x', 10_000) }, Anna, 1, 0));
        }

        Assert.That(((string[])["a", "b", "c"]).Where(key => cache.Find(key) is not null), Is.EqualTo(["a", "c"]));
    }

    private async Task ServeOnceAsync(FleetUser user, string token, Subscription? answer = null)
    {
        Know(user);
        _time.Advance(CachedSubscription.FreshFor);
        _answer = answer ?? Links;
        Assert.That(await _subscriptions.FindAsync(new SubscriptionQuery(token), default), Is.SameAs(_answer));
        _answer = null;
    }

    private void Know(FleetUser? user, ulong configVersion = 1, string config = "{}", HardwareIdMode mode = HardwareIdMode.Off) =>
        _state.Show(
            FleetSnapshotCodec.Encode(
                new FleetView(
                    1,
                    FleetData.Empty with
                    {
                        Vpn = new VpnDocument { Version = configVersion, Text = config },
                        HardwareIdMode = mode,
                    }
                )
            ),
            user is null ? FleetUsers.None : FleetUsers.None with { Users = FleetUsers.None.Users.Add(user.Name, user) }
        );

    private void AssertNone(SubscriptionQuery query) =>
        Assert.That(() => _subscriptions.FindAsync(query, default), Throws.TypeOf<OperatorException>());
}
