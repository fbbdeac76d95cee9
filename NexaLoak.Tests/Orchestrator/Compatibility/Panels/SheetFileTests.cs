using System.Globalization;
using System.Text;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Compatibility.Panels.PanelSamples;

namespace NexaLoak.Tests.Orchestrator.Compatibility.Panels;

/// <summary>Tables as spreadsheets save them.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class SheetFileTests
{
    [TestCase("name,expires,quota,note\nАнна,2030-03-01,1.5GB,\"a, \"\"b\"\"\"\n")]
    [TestCase("Имя;Срок действия;Трафик (ГБ);Примечание\r\nАнна;01.03.2030;1,5;\"a, \"\"b\"\"\"\r\n;;;\r\n")]
    [TestCase("sep=;\nCustomers;;;\n\nNote;Quota;User name;Expiry date\na, \"b\";1,5 GB;Анна;1-Mar-30\n;1,5 GB;;\nTotal;1,5 GB;;")]
    [TestCase("name\texpires\tquota_mb\tnote\tphone\rАнна\t47543\t1 536\t\"a,\n\"\"b\"\"\"\t5")]
    [TestCase("```\nname|expires|GB|note\nАнна|2030/03/01|1.5E+00|a, \"b\"\n```")]
    [TestCase("name, expires, quotaBytes, note\nАнна, 2030-03-01 00:00:00, \"1,610,612,736\", \"a, \"\"b\"\"\"")]
    public void Every_layout_gives_the_same_user(string text)
    {
        foreach (Encoding encoding in (Encoding[])[new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode])
        {
            UserRecord user = Read([.. encoding.Preamble, .. encoding.GetBytes(text)]).Values.Single(user => user.Error is null).Record;

            Assert.That((user.Name, user.QuotaBytes, user.Note), Is.EqualTo(("Анна", 3UL << 29, "a, \"b\"")));
            Assert.That(user.ExpiresUnixMs, Is.EqualTo(UnixMs("2030-03-02")));
            Assert.That(Guid.Parse(user.Id).Version, Is.EqualTo(4));
        }
    }

    [TestCase("01/03/2030", "25/03/2030", "2030-03-02")]
    [TestCase("3/1/30", "3/25/30", "2030-03-02")]
    [TestCase("3/1/2030 1:30 PM", "3/25/2030", "2030-03-01 13:30")]
    [TestCase("3/25/2030 12:00:00 AM", "", "2030-03-26")]
    [TestCase("۱۴۰۸/۱۲/۱۱", "", "2030-03-02")]
    [TestCase("1893456000", "", "2030-01-01")]
    [TestCase("30 days", "", "2026-01-31")]
    public void A_date_is_read_in_the_order_that_its_column_shows(string date, string other, string expected) =>
        Assert.That(Read($"name,expires\nanna,{date}\nben,{other}")["anna"].Record.ExpiresUnixMs, Is.EqualTo(UnixMs(expected)));

    [TestCase("expires", "01/03/2030", "ambiguous")]
    [TestCase("expires", "30", "30d")]
    [TestCase("days", "0", "not a date")]
    [TestCase("quota", "50", "50GB")]
    [TestCase("quota", "1.500 MB", "thousands")]
    [TestCase("quota", "1,500 MB", "thousands")]
    [TestCase("devices", "1,5", "devices")]
    [TestCase("status", "maybe", "active or disabled")]
    [TestCase("uuid", "7", "not a UUID")]
    [TestCase("note", "a;b", "more cells")]
    public void An_ambiguous_cell_skips_its_user_and_is_named(string heading, string cell, string cause)
    {
        var users = Read($"name;{heading}\nanna;{cell}\nben;");

        Assert.That(users["anna"].Error, Does.StartWith("line 2").And.Contain(cause));
        Assert.That(users["ben"].Error, Is.Null);
    }

    [TestCase("status", "Disabled", true)]
    [TestCase("status", "expired", true)]
    [TestCase("enabled", "FALSE", true)]
    [TestCase("enabled", "yes", false)]
    [TestCase("disabled", "yes", true)]
    public void A_user_who_is_kept_out_stays_out(string heading, string cell, bool isOff) =>
        Assert.That(Read($"name,{heading}\nanna,{cell}")["anna"].Record.IsOff, Is.EqualTo(isOff));

    [TestCase("expires,onHold", "30d,yes")]
    [TestCase("expires,On hold", "30 days,TRUE")]
    [TestCase("expires,on-hold", "1mo,1")]
    [TestCase("expires,on_hold", "30d,✓")]
    [TestCase("expires,hold", "30d,on hold")]
    [TestCase("expires,onHold", "30d,30d")]
    [TestCase("expires,onHold", ",30d")]
    [TestCase("expires,onHoldDays", "never,30")]
    [TestCase("days,prepaid", "30,y")]
    [TestCase("expires,Start after first use", "30d,x")]
    [TestCase("Срок,В ожидании", "30 дней,Да")]
    [TestCase("expires,status", "30d,on_hold")]
    [TestCase("expires,state", "30d,On Hold")]
    [TestCase("expires,status", "30d,on-hold")]
    [TestCase("expires,status", "30d,Prepaid")]
    [TestCase("Срок,Статус", "30 дней,в ожидании")]
    [TestCase("مدت,وضعیت", "۳۰ روز,در انتظار اتصال")]
    [TestCase("到期,状态", "30天,待激活")]
    [TestCase("expires,status,onHoldDays", "30d,on_hold,0")]
    [TestCase("expires,status,created", "30d,on_hold,2020-01-01")]
    [TestCase("expires,status,onHold", "30d,disabled,yes")]
    [TestCase("expire,status,on_hold_expire_duration", "0,on_hold,2592000")]
    [TestCase("expires", "30 days after first use")]
    [TestCase("expires", "30d (on hold)")]
    [TestCase("Срок", "30 дней с первого входа")]
    public void A_prepaid_row_stays_prepaid(string headings, string cells)
    {
        var user = Read($"name,{headings}\nanna,{cells}")["anna"];

        Assert.That(user.Error, Is.Null);
        Assert.That((user.Record.HoldMs, user.Record.ExpiresUnixMs), Is.EqualTo((30 * TimeSpan.MillisecondsPerDay, 0L)));
    }

    [TestCase("onHold", "no")]
    [TestCase("onHold", "FALSE")]
    [TestCase("onHold", "0")]
    [TestCase("onHold", "нет")]
    [TestCase("onHold", "")]
    [TestCase("onHoldDays", "0")]
    [TestCase("status", "active")]
    [TestCase("on_hold_expire_duration", "2592000")]
    public void An_unmarked_row_runs(string heading, string cell)
    {
        var user = Read($"name,expires,{heading}\nanna,30d,{cell}")["anna"];

        Assert.That(user.Error, Is.Null);
        Assert.That((user.Record.HoldMs, user.Record.ExpiresUnixMs), Is.EqualTo((0L, UnixMs("2026-01-31"))));
    }

    [TestCase(",on_hold,", "column status: 'on_hold' needs a duration")]
    [TestCase("2030-03-01,,yes", "column onhold: 'yes' needs a duration")]
    [TestCase(",,yes", "column onhold: 'yes' needs a duration")]
    [TestCase("30d,on_hold,no", "contradicts the column 'status'")]
    [TestCase("30d,,60d", "has an expiry too")]
    [TestCase("30d,,maybe", "neither yes, no nor a duration")]
    public void A_hold_without_one_clear_duration_skips_its_user(string cells, string cause) =>
        Assert.That(Read($"name,expires,status,onHold\nanna,{cells}")["anna"].Error, Does.Contain(cause));

    [Test]
    public void The_status_on_hold_with_a_date_keeps_the_date_and_reports_the_lost_hold()
    {
        var user = Read("name,expires,status\nanna,2030-03-01T00:00:00Z,on_hold")["anna"];

        Assert.That((user.Error, user.Record.ExpiresUnixMs), Is.EqualTo(((string?)null, UnixMs("2030-03-01"))));
        Assert.That(user.Lost, Has.One.Contains("instead of a date"));
    }

    [Test]
    public void A_table_without_times_reports_the_lost_hold() =>
        Assert.That(Read("name,status\nanna,on_hold")["anna"].Lost, Has.One.Contains("add a column 'expires'"));

    [Test]
    public void Unknown_columns_are_named() =>
        Assert.That(Open(Utf8("name,valid to\nanna,2030-03-01")).Warnings, Has.One.Contains("not read: valid to"));

    [TestCase("anna,2030-03-01\nben,2030-04-01", "column 'name'")]
    [TestCase("name,quota,traffic\nanna,1GB,2GB", "'quota' and 'traffic'")]
    [TestCase("name,note\nanna,\"open\nben,x", "Line 2")]
    [TestCase("name\nJos\u00e9", "UTF-8")]
    public void An_ambiguous_table_is_refused(string bytes, string cause) =>
        Assert.That(Refusal(Encoding.Latin1.GetBytes(bytes)), Does.Contain(cause));

    private static long UnixMs(string time) =>
        DateTimeOffset.Parse(time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal).ToUnixTimeMilliseconds();
}
