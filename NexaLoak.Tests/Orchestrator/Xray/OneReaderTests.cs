using System.Text.RegularExpressions;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>Only the typed view reads an inbound's JSON. A second reader would disagree with it about some spelling.</summary>
[Parallelizable(ParallelScope.All)]
public sealed partial class OneReaderTests
{
    private static readonly string[] View = ["XrayConfig", "Inbound", "Inbound.Fronts", "Inbound.Ports"];

    private static readonly string[] Exceptions =
    [
        // They edit a text with its comments, or run in the replicated state, below the view.
        "CertificateText",
        "HysteriaInbounds",
        // They read or write an outbound's settings.
        "ClientConfiguration",
        "PhoneXhttp",
        "ProfileTuning",
        "RelayConfiguration",
        "SecondPassGuard",
        "SpeedTester",
        // They read a panel's tables and requests, or answer in its format.
        "MarzbanFile",
        "MarzbanInbound",
        "MarzbanRequests",
        "PanelLinks",
        "PasarGuardAccess",
        "XuiFile",
        "XuiInbounds",
        "XuiSetup",
    ];

    [Test]
    public void No_other_file_reads_an_inbound()
    {
        string root = Path.Combine(Repository.Root, "NexaLoak.Orchestrator");
        IEnumerable<string> readers =
            from file in Directory.EnumerateFiles(root, "*.cs", SearchOption.AllDirectories)
            where !Path.GetRelativePath(root, file).Split('/').Any(part => part is "bin" or "obj" or "Demo")
            where RawRead().IsMatch(File.ReadAllText(file))
            select Path.GetFileNameWithoutExtension(file);

        Assert.That(readers, Is.EquivalentTo(View.Concat(Exceptions)), "Use root.Inbounds, and add to Inbound what it lacks.");
    }

    [TestCase("""root.Items("inbounds")""")]
    [TestCase("""Section(one, "streamSettings")""")]
    [TestCase("""inbound.Json["port"]?.ToString()""")]
    [TestCase("""one.Json.Text("listen")""")]
    [TestCase("""inbound["protocol"] == null""")]
    [TestCase("""one.Stream.Keyword("security")""")]
    [TestCase("""one.Settings["fallbacks"] as JsonArray""")]
    public void A_raw_read_is_found(string code) => Assert.That(RawRead().IsMatch(code));

    [GeneratedRegex(
        """
            ( (\[ | \( | \(\w+,\ ) "(inbounds | streamSettings)"
            | \b(inbound | Json) [!?]? (\[ | \.(Text | Keyword | List)\() "(listen | port | protocol)"
            | \bStream (\[ | \.\w+\() "(method | network | security)"
            | \bSettings (\[ | \.\w+\() "fallbacks" )
            (\) | \](?!\s*=[^=]))
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex RawRead();
}
