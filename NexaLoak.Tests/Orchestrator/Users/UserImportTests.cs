using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Imports, updates and exports.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class UserImportTests
{
    private const long Now = FleetBuilder.Time;

    [Test]
    public void An_update_applies_the_panels_changes_and_keeps_local_ones()
    {
        using var fleet = new ImportFleet();
        fleet.Import($"[{User("paid", 1)}, {User("both", 2)}, {User("gone", 3)}]");
        fleet.Send(
            new Command
            {
                PatchUser = new() { Name = "paid", Note = "local" },
            }
        );
        fleet.Send(
            new Command
            {
                PatchUser = new() { Name = "both", QuotaBytes = 7 },
            }
        );
        fleet.Send(new Command { RemoveUsers = new() { Names = { "gone" } } });
        string later = $"[{User("paid", 1, 200)}, {User("both", 2, 200)}, {User("gone", 3)}]";

        Assert.That((fleet.Import(later).Complete, fleet["paid"].QuotaBytes), Is.EqualTo((false, 100UL)));
        UserImportResponse update = fleet.Import(later, new(Update: true));
        Assert.That((fleet["paid"].QuotaBytes, fleet["paid"].Note, fleet["both"].QuotaBytes), Is.EqualTo((200UL, "local", 7UL)));
        Assert.That(
            update.Users.Select(ImportReport.Describe),
            Has.One.Match("^both.*quota.*--overwrite").And.One.StartsWith("gone: removed")
        );
        Assert.That(fleet.Users.Users.Keys, Has.None.EqualTo("gone"));
        Assert.That(
            ImportReport.Summary(update, isDryRun: false),
            Does.Contain("Already present: 1 user. Removed earlier, and not restored: 1 user.")
        );

        Assert.That(fleet.Import(later, new(Overwrite: true)).Complete, Is.True);
        Assert.That((fleet["both"].QuotaBytes, fleet["gone"].QuotaBytes), Is.EqualTo((200UL, 100UL)));
    }

    [Test]
    public void Rotated_credentials_end_with_the_grace_period_and_no_update_restores_them([Values] bool overwrite)
    {
        using var fleet = new ImportFleet();
        fleet.Import($"[{User("dora", 1)}]");
        fleet.Send(Renew("dora"));
        fleet.Import($"[{User("dora", 1)}]", new(Update: true, Overwrite: overwrite));

        Assert.That(Passwords(Now), Is.EquivalentTo(["secret 1", Id(8)]));
        Assert.That(Passwords(fleet["dora"].LastIdUntilUnixMs), Is.EqualTo([Id(8)]));

        IEnumerable<string> Passwords(long time) =>
            fleet.Users.Served(time).Values.Where(one => one.User.Name == "dora").Select(one => one.CredentialFor("trojan"));
    }

    [Test]
    public void Namesakes_of_two_panels_stay_apart_with_their_subscriptions()
    {
        using var fleet = new ImportFleet();
        fleet.Import($"[{User("dora", 1)}]");
        Assert.That(fleet.Import($"[{User("dora", 2)}, {User("Dora", 3)}]", new(Overwrite: true)).Skipped, Is.EqualTo(["dora"]));
        fleet.Import($"[{User("dora", 2)}]", new(Rename: true));
        Assert.That(Find(Token(2, "v3,7,1800000000")), Is.EqualTo("dora~2"), "the URL in the file needs no key");
        fleet.Secrets.Texts["marzban"] = "key1\r\nkey2";

        Assert.That(Find(Token(1, "v3,7,1800000001")), Is.EqualTo("dora"));
        Assert.That(Find(Token(2, "v3,7,1800000001")), Is.EqualTo("dora~2"));
        Assert.That(Find(Token(2, "dora,1800000001")), Is.EqualTo("dora~2"));
        Assert.That(Find(Token(4, "v3,7,1800000001")), Is.Null);
        Assert.That(fleet.Users.Find("*7", Now), Is.Null);

        string? Find(string token) => PanelTokens.Find(fleet.Users, token, fleet.Secrets.Read, Now)?.Name;
    }

    [Test]
    public async Task An_export_gives_another_fleet_the_same_users()
    {
        using ImportFleet first = new(),
            second = new();
        first.Import($"[{User("علی", 1)}, {User("dora", 2)}]");
        first.Send(Renew("dora"));
        first.Secrets.Texts["marzban"] = "key1";
        using var export = new MemoryStream();
        await UserExport.WriteJsonAsync(export, first.Inner.Fleet, first.Secrets, Now);

        Assert.That(second.Import(export.ToArray()).Complete, Is.True);
        Assert.That(
            second.Users.Users.Values.Select(user => user with { Number = 0 }),
            Is.EqualTo(first.Users.Users.Values.Select(user => user with { Number = 0 }))
        );
        Assert.That(second.Secrets.Read("marzban"), Is.EqualTo("key1"));
    }

    [Test]
    public void A_table_changes_only_what_it_states_and_a_repeated_import_nothing()
    {
        using var fleet = new ImportFleet();
        Assert.That(fleet.Import("name,expires\ndora,30d\nDORA,1d\nanna,1d").Skipped, Is.EqualTo(["DORA", "anna"]));
        fleet.Send(
            new Command
            {
                PatchUser = new() { Name = "dora", QuotaBytes = 7 },
            }
        );
        FleetUser before = fleet["dora"];
        fleet.Inner.Time.Advance(TimeSpan.FromDays(1));

        UserImportResponse again = fleet.Import("name,expires\ndora,30d", new(Overwrite: true));
        Assert.That((again.Complete, again.Updated, fleet["dora"]), Is.EqualTo((true, 0, before)));

        fleet.Import("name,expires\ndora,60d", new(Update: true));
        Assert.That(
            fleet["dora"] with
            {
                History = fleet["dora"].History.WithoutLatest(),
            },
            Is.EqualTo(before with { ExpiresUnixMs = Now + (60 * TimeSpan.MillisecondsPerDay) })
        );
    }

    [Test]
    public async Task The_csv_export_is_imported()
    {
        using ImportFleet first = new(),
            second = new();
        first.Import($"[{User("=1;@a", 1, expire: "1893456000123")}, {User("0912", 2)}]");
        using var export = new MemoryStream();
        await UserExport.WriteCsvAsync(export, first.Inner.Fleet, user => $"https://x.test/{user.SubscriptionToken}", Now);

        UserImportResponse again = first.Import(export.ToArray(), new(Overwrite: true));
        Assert.That((again.Complete, again.Imported, again.Updated), Is.EqualTo((true, 0, 0)));
        Assert.That(again.Warnings, Is.Empty);

        Assert.That(second.Import(export.ToArray()).Complete, Is.True);
        Assert.That(second.Users.Users.Values.Select(Terms), Is.EqualTo(first.Users.Users.Values.Select(Terms)));

        static object Terms(FleetUser user) =>
            (user.Name, user.Id, user.ExpiresUnixMs / 1_000, user.QuotaBytes, user.UsedBytes, user.Groups);
    }

    [Test]
    public void Remnawave_users_keep_their_terms_and_a_missing_page_is_reported()
    {
        using var fleet = new ImportFleet();
        UserImportResponse result = fleet.Import(
            Encoding.Unicode.GetBytes(
                $$"""
                { "response": { "total": 2, "users": [{ "username": "dora", "vlessUuid": "{{Id(1)}}", "shortUuid": "abc", "ssPassword": "p",
                  "status": "DISABLED", "trafficLimitStrategy": "MONTH", "userTraffic": { "usedTrafficBytes": 9 } }] } }
                """
            )
        );

        Assert.That(fleet.Users.Find("abc", Now) is { IsOff: true, ResetDayOfMonth: 1 }, Is.True);
        Assert.That(fleet["dora"].CredentialFor("shadowsocks"), Is.EqualTo("p"));
        Assert.That((Balance.Of(fleet["dora"], fleet.Inner.Fleet.Traffic, Now).DownloadBytes, result.Complete), Is.EqualTo((9UL, false)));
    }

    [TestCase("1893456000.0", true)]
    [TestCase("\"1893456000\"", true)]
    [TestCase("\"2030-01-01T03:30:00+03:30\"", true)]
    [TestCase("\"01/02/2030\"", false)]
    [TestCase("{}", false)]
    public void An_expiry_is_read_or_the_user_is_skipped(string expire, bool isRead)
    {
        using var fleet = new ImportFleet();
        Assert.That(fleet.Import($"[{User("dora", 1, expire: expire)}]").Complete, Is.EqualTo(isRead));
        Assert.That(fleet.Users.Users.GetValueOrDefault("dora")?.ExpiresUnixMs, Is.EqualTo(isRead ? 1_893_456_000_000 : (long?)null));
    }

    [Test]
    public void A_file_that_is_cut_off_imports_nobody()
    {
        using var fleet = new ImportFleet();
        string users = string.Join(',', Enumerable.Range(1, 1_100).Select(number => User($"u{number}", number)));
        Assert.That(() => fleet.Import($"[{users}"), Throws.TypeOf<OperatorException>().With.Message.Contains("cut off"));
        Assert.That(fleet.Import($"[{users}]").Imported, Is.EqualTo(1_100));
    }

    [TestCase("anna", "anna")]
    [TestCase("=1+1", "'=1+1")]
    [TestCase("09121234567", "'09121234567")]
    [TestCase("TRUE", "'TRUE")]
    [TestCase("a;@b \"c\"", "a;'@b \"\"c\"\"")]
    public void A_csv_cell_stays_text(string text, string cell) => Assert.That(UserExport.TextCell(text), Is.EqualTo($"\"{cell}\""));

    private static string Id(int number) => new Guid(number, 0, 0, new byte[8]).ToString();

    private static Command Renew(string name) =>
        new()
        {
            RenewUser = new()
            {
                Name = name,
                NewId = Id(8),
                NewToken = Id(9),
                GraceDays = 1,
            },
        };

    private static string Token(int panel, string text)
    {
        string payload = Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text));
        return $"{payload}."
            + Base64Url.EncodeToString(HMACSHA256.HashData(Encoding.UTF8.GetBytes($"key{panel}"), Encoding.UTF8.GetBytes(payload)));
    }

    private static string User(string name, int number, int quota = 100, string expire = "null") =>
        $$"""
            { "id": 7, "username": "{{name}}", "data_limit": {{quota}}, "used_traffic": 5, "expire": {{expire}}, "created_at": {{number}},
              "subscription_url": "/sub/{{Token(number, "v3,7,1800000000")}}", "group_ids": [1],
              "proxy_settings": { "vless": { "id": "{{Id(number)}}" }, "trojan": { "password": "secret {{number}}" } } }
            """;
}
