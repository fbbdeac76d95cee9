using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Certificates;
using NexaLoak.Orchestrator.Providers.Certificates.Acme;
using NexaLoak.Orchestrator.Providers.Chats;
using NexaLoak.Orchestrator.Providers.Chats.Discord;
using NexaLoak.Orchestrator.Providers.Chats.Telegram;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Orchestrator.Providers.Reach.CheckHost;
using NexaLoak.Orchestrator.Providers.Reach.Globalping;
using NexaLoak.Orchestrator.Providers.Reach.Url;
using static NexaLoak.Tests.Orchestrator.Providers.ProviderCall;

namespace NexaLoak.Tests.Orchestrator.Providers;

/// <summary>Every call of every provider client.</summary>
internal static class ProviderCalls
{
    private const string Domain = "vpn.example.com";
    private const string Address = "198.51.100.7";

    public static IEnumerable<ProviderCall> All =>
        [.. CloudCalls.All, .. Cloudflare(), .. Observers(), .. Telegram(), .. Discord(), Acme(), RenewalInfo()];

    public static async Task<string> DoneAsync(Task call)
    {
        await call;
        return Done;
    }

    private static ProviderCall[] Cloudflare()
    {
        var owner = new RecordOwner("c1", "n1", 1);
        var record = new DomainRecord("r", Address, owner, 60);
        string a = Record("A", owner.ToComment()),
            text = Record("TXT", "nexaloak:test"),
            deleted = One("""{"id":"r"}""");
        string zones = List("""{"id":"z","name":"example.com","status":"active"}""");
        return
        [
            Call(nameof(IServiceDomain.ListAsync), [zones, List(a)], Address, async (domain, stop) =>
                string.Join(' ', (await domain.ListAsync(stop)).Select(one => one.Address))
            ),
            Call(nameof(IServiceDomain.AssignAsync), [zones, One(a)], Done, (domain, stop) =>
                DoneAsync(domain.AssignAsync(Address, owner, stop))
            ),
            Call(nameof(IServiceDomain.AmendAsync), [zones, One(a), One(a)], Done, (domain, stop) =>
                DoneAsync(domain.AmendAsync(record, owner, stop))
            ),
            Call(nameof(IServiceDomain.UnassignAsync), [zones, One(a), deleted], Done, (domain, stop) =>
                DoneAsync(domain.UnassignAsync(record, 1, stop))
            ),
            new(typeof(CloudflareServiceDomains), nameof(IDnsZones.ReadZoneAsync), [zones], Done, async (api, stop) =>
            {
                using CloudflareClient client = Client(api);
                DnsZone zone = await new CloudflareServiceDomains(client, Settings(api)).ReadZoneAsync(Domain, stop);
                return zone.Inactive?.Headline.Text ?? Done;
            }),
            new(
                typeof(CloudflareTextRecords),
                nameof(ITextRecords.SetAsync),
                [zones, List(text), deleted, One(text)],
                Done,
                async (api, stop) =>
                {
                    using CloudflareClient client = Client(api);
                    return await DoneAsync(new CloudflareTextRecords(client, Settings(api)).SetAsync(Domain, "test", ["proof"], stop));
                }
            ),
            new(typeof(CloudflareTextRecords), nameof(ITextRecords.ReadAsync), [zones, List(text)], "1", async (api, stop) =>
            {
                using CloudflareClient client = Client(api);
                return $"{(await new CloudflareTextRecords(client, Settings(api)).ReadAsync(Domain, stop)).Count}";
            }),
            new(typeof(CloudflareTokenCheck), nameof(IDnsTokenCheck.CheckAsync), [zones, List(a), deleted], Done, (api, stop) =>
                DoneAsync(new CloudflareTokenCheck(Settings(api), new ManualTimeProvider()).CheckAsync("token", Domain, stop))
            ),
        ];

        static ProviderCall Call(
            string method,
            string[] responses,
            string expected,
            Func<IServiceDomain, CancellationToken, Task<string>> run
        ) => new(typeof(CloudflareServiceDomain), method, responses, expected, async (api, stop) =>
            {
                using CloudflareClient client = Client(api);
                return await run(new CloudflareServiceDomains(client, Settings(api)).Main, stop);
            });

        static CloudflareClient Client(ScriptedProvider api) =>
            new(
                new CloudflareOptions
                {
                    BaseAddress = api.Address,
                    Token = new FixedToken(),
                    ReadRetries = 0,
                    RequestTimeout = TimeSpan.FromMinutes(1),
                }
            );

        static CloudflareSettings Settings(ScriptedProvider api) =>
            new(api.Address, "example.com", null, Domain, TimeSpan.FromMinutes(1), null);

        static string Record(string type, string comment) =>
            $$"""{"id":"r","name":"{{Domain}}","type":"{{type}}","content":"{{Address}}","ttl":60,"comment":"{{comment}}"}""";

        static string One(string result) => $$"""{"success":true,"errors":[],"result":{{result}}}""";

        static string List(string item) =>
            $$"""{"result_info":{"page":1,"per_page":50,"count":1,"total_count":1},"result":[{{item}}],"success":true}""";
    }

    // An observer fails by giving no verdict and an error.
    private static ProviderCall[] Observers()
    {
        const string Check = """{"request_id":"r","nodes":{"m":["ir","Iran","Tehran","192.0.2.1","AS64501"]}}""";
        const string Probe = """ "probe":{"country":"IR","asn":64501} """;
        const string Ping = $$$"""{"status":"finished","results":[{"result":{"stats":{"rcv":3},"status":"finished"},{{{Probe}}}}]}""";
        TimeSpan every = TimeSpan.FromMinutes(15);
        return
        [
            Call(api => new UrlSource("one", $"{api.Address}{UrlSource.Address}", "AS64501", "IR", api.Http), "1"),
            Call(
                api => new CheckHostSource("one", api.Address, ["m"], every, api.Http, new SkippingTimeProvider()),
                Check,
                """{"m":[{"time":0.1}]}"""
            ),
            Call(
                api => new GlobalpingSource(
                    "one",
                    new GlobalpingOptions(api.Address, ["IR"], 1, every, ""),
                    api.Http,
                    new SkippingTimeProvider()
                ),
                """{"id":"m"}""",
                Ping
            ),
        ];

        static ProviderCall Call<T>(Func<ScriptedProvider, T> source, params string[] responses)
            where T : IReachSource => new(typeof(T), nameof(IReachSource.LookAsync), responses, nameof(ReachClass.Ok), async (api, stop) =>
            {
                (IReadOnlyList<ReachRound> rounds, string error, _) = (await source(api).LookAsync([new("n1", Address, 443)], stop))!;
                ReachClass[] verdicts =
                [
                    .. rounds.SelectMany(round => round.Sights).Select(sight => sight.Reach).Where(reach => reach != ReachClass.Unknown),
                ];
                return verdicts.Length == 0 && error.Length > 0 ? Failed : string.Join(' ', verdicts);
            });
    }

    private static ProviderCall[] Telegram()
    {
        const string Message = """{"date":1,"chat":{"id":5},"from":{"id":5,"username":"anna"},"text":"status"}""";
        const string Callback = $$"""{"id":"9","from":{"id":5},"message":{{Message}},"data":"yes"}""";
        const string Updates =
            $$"""{"ok":true,"result":[{"message":{{Message}},"update_id":1},{"callback_query":{{Callback}},"update_id":2}]}""";
        const string Sent = """{"ok":true,"result":{"message_id":1}}""";
        var file = new ChatFile(
            "fleet.backup",
            "caption",
            [
                [1],
            ]
        );
        return
        [
            .. Chat(Bot, tell: [Sent], listen: [Updates, Sent, Sent, """{"ok":true,"result":true}"""]),
            new(typeof(TelegramChat), nameof(IFileChat.SendFileAsync), [Sent], Done, (api, stop) =>
                DoneAsync(Bot(api).SendFileAsync("5", file, stop))
            ),
        ];

        static TelegramChat Bot(ScriptedProvider api) =>
            new(
                new TelegramClient(api.Address, "1:secret", api.Http, new SkippingTimeProvider()),
                ImmutableDictionary<string, Scopes>.Empty,
                [5],
                new SkippingTimeProvider(),
                NullLogger.Instance
            );
    }

    private static ProviderCall[] Discord()
    {
        const string Message = """{"id":"9","content":"!status","author":{"id":"5","username":"anna"}}""";
        return Chat(
            api => new DiscordChat(
                api.Address,
                "secret",
                "1",
                ImmutableDictionary<string, Scopes>.Empty,
                api.Http,
                new SkippingTimeProvider()
            ),
            tell: [Message],
            listen: [$"[{Message}]", $"[{Message}]", Message]
        );
    }

    private static ProviderCall[] Chat<T>(Func<ScriptedProvider, T> chat, string[] tell, string[] listen)
        where T : IChat =>
        [
            new(typeof(T), nameof(IChat.TellAsync), tell, Done, (api, stop) => DoneAsync(chat(api).TellAsync("news", "", stop))),
            new(typeof(T), nameof(IChat.ListenAsync), listen, MalformedResponseTests.StillAsking, (api, stop) =>
                DoneAsync(
                    chat(api)
                        .ListenAsync(
                            "",
                            (_, _) => Task.FromResult<ChatAnswer?>(new ChatAnswer("reply")),
                            (_, _) => Task.CompletedTask,
                            stop
                        )
                )
            ),
        ];

    private static ProviderCall Acme()
    {
        using X509Certificate2 certificate = SelfSigned.Create(Domain, firstDay: 0);
        string chain = $"{certificate.ExportCertificatePem()}\n{certificate.ExportCertificatePem()}";
        const string Pending = """{"status":"pending"}""";
        string[] responses =
        [
            """{"newNonce":"{api}nonce","newAccount":"{api}account","newOrder":"{api}order"}""",
            """{"status":"valid"}""",
            """{"authorizations":["{api}authorization"],"finalize":"{api}finalize"}""",
            """{"status":"pending","identifier":{"value":"example.com"},"challenges":[{"type":"dns-01","token":"t","url":"{api}try"}]}""",
            Pending,
            """{"status":"valid"}""",
            Pending,
            """{"status":"valid","certificate":"{api}certificate"}""",
            chain,
        ];
        return new(typeof(AcmeClient), nameof(ICertificateAuthority.IssueAsync), responses, Done, async (api, stop) =>
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            var order = new CertificateOrder(api.Address, key, "", [Domain], key);
            string issued = await new AcmeClient(api.Http, new SkippingTimeProvider()).IssueAsync(
                order,
                (_, _) => Task.CompletedTask,
                stop
            );
            return issued == chain ? Done : issued;
        });
    }

    // A directory without renewalInfo gives no window, and the fleet then renews by the lifetime, as after a failure.
    private static ProviderCall RenewalInfo() =>
        new(
            typeof(AcmeClient),
            nameof(ICertificateAuthority.GetRenewalWindowAsync),
            ["""{"renewalInfo":"{api}info"}""", """{"suggestedWindow":{"start":"2030-01-02T00:00:00Z","end":"2030-01-03T00:00:00Z"}}"""],
            "2 3",
            async (api, stop) =>
                await new AcmeClient(api.Http, new SkippingTimeProvider()).GetRenewalWindowAsync(api.Address, "a.b", stop) is { } window
                    ? $"{window.Start.Day} {window.End.Day}"
                    : Failed
        );

    private sealed class FixedToken : IProviderToken
    {
        public string Source => "the test";

        public Task<string> ReadAsync(CancellationToken cancellationToken) => Task.FromResult("secret");
    }
}
