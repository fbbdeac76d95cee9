using System.ComponentModel;
using System.Globalization;
using Microsoft.Extensions.Options;
using NUnit.Framework;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Documentation;

/// <summary>What the page about the section <c>Raft</c> says of each key is what the code does.</summary>
public sealed class ConfigurationPageTests
{
    private static Row[] Rows { get; } =
    [
        .. File.ReadLines(Path.Combine(Repository.Root, "docs", "raft", "configuration.md"))
            .Where(static line => line.StartsWith("| `Raft:", StringComparison.Ordinal))
            .Select(static line => line.Split('|', StringSplitOptions.TrimEntries))
            .Select(static cells => new Row(cells[1].Trim('`')["Raft:".Length..], cells[2].Trim('`'), cells[3])),
    ];

    private static IEnumerable<TestCaseData> Bounds => Rows.Where(static row => row.Bounds.Length > 0).SelectMany(static row => Beyond(row), static (row, value) => new TestCaseData(row.Key, value));

    [Test]
    public void It_has_every_key_and_no_other()
        => Assert.That(Rows.Select(static row => row.Key), Is.EquivalentTo(RaftSectionCheck.Keys.Keys.Append("Peers:N")));

    [Test]
    public void Its_defaults_are_those_of_the_code()
    {
        var defaults = new RaftHostOptions();
        Assert.That(
            Rows.Where(static row => row.Key != "Peers:N").Select(static row => $"{row.Key} = {row.Default}"),
            Is.EqualTo(Rows.Where(static row => row.Key != "Peers:N").Select(row => $"{row.Key} = {Describe(Read(defaults, row.Key))}")));
    }

    [TestCaseSource(nameof(Bounds))]
    public void A_value_just_beyond_a_bound_is_refused(string key, string value)
        => Assert.That(() => Options(key, value), Throws.TypeOf<OptionsValidationException>().With.Message.Contains(key.Split(':')[^1]));

    [Test]
    public void A_value_at_a_bound_is_taken()
    {
        foreach (Row row in Rows.Where(static row => row.Bounds.Length > 0 && row.Key is not "NodeId"))
        {
            foreach (string value in Limits(row).Where(static limit => !limit.StartsWith('>')))
            {
                Assert.That(() => Options(row.Key, value), Throws.Nothing, $"{row.Key} = {value}");
            }
        }
    }

    /// <summary>The least and the most of a row; <c>></c> before what is not taken itself.</summary>
    private static IEnumerable<string> Limits(Row row)
        => row.Bounds.Split('…', StringSplitOptions.TrimEntries).Select(static limit => limit.TrimStart('≥', ' ').Replace("> ", ">", StringComparison.Ordinal));

    private static IEnumerable<string> Beyond(Row row)
    {
        string[] limits = [.. Limits(row)];
        bool isTime = RaftSectionCheck.Keys[row.Key] == typeof(TimeSpan);
        yield return limits[0] == ">0" ? "00:00:00" : isTime ? $"{Time(limits[0]) - TimeSpan.FromMilliseconds(1)}" : Number(limits[0], -1);
        if (limits.Length > 1)
        {
            yield return isTime ? $"{Time(limits[1]) + TimeSpan.FromMilliseconds(1)}" : Number(limits[1], 1);
        }
    }

    private static TimeSpan Time(string text) => TimeSpan.Parse(text, CultureInfo.InvariantCulture);

    private static string Number(string text, int more) => (long.Parse(text, CultureInfo.InvariantCulture) + more).ToString(CultureInfo.InvariantCulture);

    private static object? Read(object options, string key)
        => key.Split(':').Aggregate<string, object?>(options, static (section, name) => TypeDescriptor.GetProperties(section!)[name]!.GetValue(section));

    private static string Describe(object? value) => value switch
    {
        null => "",
        bool flag => flag ? "true" : "false",
        TimeSpan time => time.ToString("c", CultureInfo.InvariantCulture) is var text && text.Contains('.', StringComparison.Ordinal) ? text.TrimEnd('0') : text,
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    private static RaftHostOptions Options(string key, string value)
    {
        var settings = new Dictionary<string, string?>
        {
            ["Raft:ClusterId"] = "page", ["Raft:NodeId"] = "1", ["Raft:Peers:1"] = "http://127.0.0.1:7001", ["Raft:Transport:AllowPlaintextOnLoopback"] = "true", [$"Raft:{key}"] = value,
        };
        return RaftSettings.Bind(settings);
    }

    private sealed record Row(string Key, string Default, string Bounds);
}
