using System.Globalization;
using System.Text;
using NexaLoak.Orchestrator.Features.Users.Administration;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Users.Input;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Names, sizes, durations and dates as people type them.</summary>
public sealed class TypedInputTests
{
    private static readonly DateTimeOffset Now = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly Dictionary<string, (string Sample, Func<string, object?> Parse)> Parsers = new()
    {
        ["name"] = ("José علي 한 𝐀", text => UserCommands.IsName(UserNames.Fold(text)) ? text : null),
        ["time"] = ("2027-01-31 18:00+03:30", text => TypedExpiry.Read(text, Now)),
        ["Persian date"] = ("1405/12/29", text => TypedExpiry.Read(text, Now)),
        ["extension"] = ("30 days 1,5GB", text => TypedExtension.Read(text)),
        ["schedule"] = ("monthly:15", text => ResetSchedule.Read(text)),
        ["VMess link"] = ("vmess://eyJpZCI6InNlY3JldCJ9", text => Array.Find(PastedLink.Secrets(text), part => part == "secret")),
        ["Shadowsocks link"] = ("ss://YWVzOnNlY3JldA@example.com:1#x", text =>
            Array.Find(PastedLink.Secrets(text), part => part == "secret")
        ),
        ["cursor"] = (new ListPosition(7, "anna").ToCursor("usage"), text => ListPosition.FromCursor(text, "usage")),
        ["selection"] = (SelectionToken.Write(new UserSelection { Steps = { 1UL, 5UL } }), SelectionToken.Read),
    };

    private static string[] ParserNames => [.. Parsers.Keys];

    [TestCase("50G|50GiB|۵۰GB|٥٠ gb|５０ＧＢ|50 ГБ|۵۰ گیگ|\u200F50\u00A0GB", 50UL << 30)]
    [TestCase("1,5GB|۱٫۵GB|1536M", 3UL << 29)]
    [TestCase("0|0GB|unlimited", 0UL)]
    [TestCase("1,500GB|0.5B|50|5Gbit|1e3GB|GB|", null)]
    public void Sizes(string spellings, ulong? bytes) => Assert.That(spellings.Split('|').Select(ByteSize.Read), Is.All.EqualTo(bytes));

    [TestCase("۳۰d|30 days|1 month|30 дней|۳۰ روز|720h", "2027-01-31T00:00Z")]
    [TestCase("2w", "2027-01-15T00:00Z")]
    [TestCase("1y", "2028-01-01T00:00Z")]
    [TestCase("2027/01/31|2027-1-31|31.01.2027|1/31/2027|Jan 31, 2027|2027年1月31日|1405-11-11|۱۴۰۵/۱۱/۱۱", "2027-02-01T00:00Z")]
    [TestCase("2027-01-31T18:30:00+03:30|2027-01-31 15:00|2027-01-31 15:00:00 UTC|2027-01-31T15:00:00.000Z", "2027-01-31T15:00Z")]
    [TestCase("2027-01-31 18:00 +0300|2027-01-31 18:00 GMT+3", "2027-01-31T15:00Z")]
    [TestCase("1m|30|-3d|101y|01/02/2027|2027-02-29|1405-12-30|1448-08-23|1969-12-31|9999-12-31 23:00-05:00|", null)]
    public void Expiry_dates(string spellings, string? time) =>
        Assert.That(
            spellings.Split('|').Select(typed => TypedExpiry.Read(typed, Now)),
            Is.All.EqualTo(time is null ? null : (long?)DateTimeOffset.Parse(time, CultureInfo.InvariantCulture).ToUnixTimeMilliseconds())
        );

    [Test]
    public void An_extension_has_at_most_one_duration_and_one_size()
    {
        var both = new TypedExtension(TimeSpan.FromDays(30), 3UL << 29);
        Assert.That("30d 1,5GB|+1.5 GB, +30 days".Split('|').Select(TypedExtension.Read), Is.All.EqualTo(both));
        Assert.That("30|3m|30d 30d|30d 0|30d soon|".Split('|').Select(TypedExtension.Read), Is.All.Null);
    }

    [Test]
    public void Only_a_lone_duration_can_be_taken_back()
    {
        Assert.That(
            "-3d|−3 days|- ۳d".Split('|').Select(TypedExtension.Read),
            Is.All.EqualTo(new TypedExtension(TimeSpan.FromDays(-3), null))
        );
        Assert.That(TypedExtension.Read("-1GB"), Is.EqualTo(new TypedExtension { TakenBytes = 1 << 30 }));
        Assert.That("-|-3|-3m|-0GB|-1GB 3d|-3d 1GB|1GB -3d|--3d|-0d".Split('|').Select(TypedExtension.Read), Is.All.Null);
    }

    [TestCase("Monthly", 0u, 1u)]
    [TestCase("monthly:۳۱", 0u, 31u)]
    [TestCase("30", 30u, 0u)]
    [TestCase("2w", 14u, 0u)]
    public void Schedules(string typed, uint days, uint day) =>
        Assert.That(ResetSchedule.Read(typed), Is.EqualTo(new ResetSchedule(days, day)));

    [TestCase("anna", "Ａnna\u200E", true)]
    [TestCase("علي", "علی", true)]
    [TestCase("Jos\u00E9", "JOSE\u0301", true)]
    [TestCase("Vi\u1EC7t", "vi\u00EA\u0323t", true)]
    [TestCase("\uD55C", "\u1112\u1161\u11AB", true)]
    [TestCase("АНДРЕЙ", "андрей", true)]
    [TestCase("José", "Jose", false)]
    [TestCase("a😀", "a😁", false)]
    public void Names(string first, string second, bool areSame) =>
        Assert.That(UserNames.Fold(first) == UserNames.Fold(second), Is.EqualTo(areSame));

    [TestCase("vmess://eyJpZCI6InNlY3JldCJ9")]
    [TestCase("trojan://s%65cret@example.com:443?type=tcp#@shop")]
    [TestCase("ss://YWVzOnNlY3JldA==@example.com:1#x")]
    [TestCase("https://example.com/sub/secret/clash?x=1")]
    public void A_link_reveals_its_credential(string link) => Assert.That(PastedLink.Secrets(link), Does.Contain("secret"));

    [TestCaseSource(nameof(ParserNames))]
    public void Damaged_input_is_read_or_refused(string name) =>
        Fuzzer.Run(500, ByteMutator.Of(Parsers[name].Sample), input => Parsers[name].Parse(Encoding.UTF8.GetString(input)) is not null);
}
