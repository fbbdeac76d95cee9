using System.Formats.Tar;
using System.Net;
using System.Text;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Doctor;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Bans.TableSamples;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>IP-to-ASN tables in the formats of their publishers, and damaged ones.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class TableFormatTests
{
    private const string GeoLite = "network,autonomous_system_number,autonomous_system_organization\n";
    private const string Ipv6First = "42540766411282592856903984951653826560";
    private const string Ipv6Last = "42540766490510755371168322545197776895";

    // Each table has 192.0.2.0/24 in AS64501, and 2001:db8::/32 in AS64502.
    private static IEnumerable<TestCaseData> Tables =>
        [
            Table(
                "iptoasn",
                "IR",
                "192.0.2.0\t192.0.2.255\t64501\tIR\tEXAMPLE, \"NET\n192.0.3.0\t192.0.3.255\t0\tNone\tNot routed\n"
                    + "::\t::1\t0\tNone\tNot routed\n2001:db8::\t2001:db8:ffff:ffff:ffff:ffff:ffff:ffff\t64502\tNL\tEXAMPLE\n"
            ),
            Table("DB-IP", "", "192.0.2.0,192.0.2.255,64501,BT\n2001:db8::,2001:db8:ffff::,64502,\"Example, Inc.\"\n"),
            Table("numbers", "", $"3221225984,3221226239,64501,\"BT, \"\"plc\"\"\"\n{Ipv6First},{Ipv6Last},64502,Example\n"),
            Table("GeoLite2", "", $"{GeoLite}192.0.2.0/24,64501,BT\n\uFEFF{GeoLite}2001:db8::/32,64502,\"Example, Inc.\"\n"),
            Table(
                "IPinfo Lite",
                "IR",
                "network,country,country_code,continent,continent_code,asn,as_name,as_domain\n"
                    + "192.0.2.0/24,\"Iran, Islamic Republic\",IR,Asia,AS,AS64501,\"Example, Inc.\",example.net\n"
                    + "192.0.3.0,Iran,IR,Asia,AS,,,\n2001:db8::/32,Netherlands,NL,Europe,EU,AS64502,Example,example.net\n"
            ),
            Table(
                "IPinfo ranges",
                "IR",
                "start_ip,end_ip,country,country_name,continent,continent_name,asn,as_name,as_domain\n"
                    + "192.0.2.0,192.0.2.255,IR,Iran,AS,Asia,AS64501,Example,\n2001:db8::,2001:db8:ffff::,NL,,EU,Europe,AS64502,Example,\n"
            ),
            Table(
                "IP2Location",
                "",
                "\"0\",\"281470681743359\",\"-\",\"-\",\"-\"\n"
                    + "\"281473902969344\",\"281473902969599\",\"192.0.2.0/24\",\"64501\",\"BT\"\n"
                    + $"\"{Ipv6First}\",\"{Ipv6Last}\",\"2001:db8::/32\",\"64502\",\"Example\"\n"
            ),
            Table("CAIDA", "", "192.0.2.0\t24\t64501_64999\n2001:db8::\t32\t64502,64998\n"),
            Table("pyasn", "", "; IP-ASN32-DAT file\n; Prefixes-v4 : 1\n;\n192.0.2.0/24\t64501\n2001:db8::/32\t64502\n"),
            Table("unsorted", "", "# mine\n2001:db8::/32   AS64502\n192.0.2.0/24 AS64501"),
        ];

    [TestCaseSource(nameof(Tables))]
    public void A_text_table_is_read_in_every_encoding(string text, string country)
    {
        byte[] windows = [0xEF, 0xBB, 0xBF, .. Encoding.UTF8.GetBytes(text.Replace("\n", "\r\n", StringComparison.Ordinal))];
        byte[][] files = [Encoding.UTF8.GetBytes(text), windows, Gzip(windows), [0xFF, 0xFE, .. Encoding.Unicode.GetBytes(text)]];
        foreach (NetworkTable table in files.Select(Read))
        {
            AssertSample(table, country);
        }
    }

    [Test]
    public void The_ZIP_file_of_GeoLite2_is_read() =>
        AssertSample(
            Read(
                Zip(
                    ("GeoLite2/LICENSE.txt", "Terms"),
                    ("GeoLite2/Blocks-IPv6.csv", $"{GeoLite}2001:db8::/32,64502,Example\n"),
                    ("GeoLite2/Blocks-IPv4.csv", $"{GeoLite}192.0.2.0/24,64501,Example\n")
                )
            ),
            ""
        );

    [TestCase("maxmind-24.mmdb", "", true)]
    [TestCase("ipinfo-32.mmdb", "IR", true)]
    [TestCase("ipv4-28.mmdb", "IR", false)]
    public void An_MMDB_file_is_read_plain_and_packed(string name, string country, bool hasIpv6)
    {
        using var archive = new MemoryStream();
        using (var tar = new TarWriter(archive, TarEntryFormat.Pax))
        {
            tar.WriteEntry(Mmdb("generate.pl"), "GeoLite2/LICENSE.txt");
            tar.WriteEntry(Mmdb(name), "GeoLite2/GeoLite2-ASN.mmdb");
        }

        NetworkTable[] tables = [NetworkFile.Load(Mmdb(name)), Read(Gzip(File.ReadAllBytes(Mmdb(name)))), Read(Gzip(archive.ToArray()))];
        foreach (NetworkTable table in tables)
        {
            AssertSample(table, country, hasIpv6);
            Assert.That(table.Find(IPAddress.Parse("198.51.100.128")).Network, Is.EqualTo("AS4200000001"));
        }
    }

    [Test]
    public void Any_damage_to_an_MMDB_file_is_survived()
    {
        byte[] valid = File.ReadAllBytes(Mmdb("ipv4-28.mmdb"));
        var random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 100; i++)
        {
            byte[] damaged = [.. valid];
            damaged[random.Next(damaged.Length)] = (byte)random.Next(256);
            try
            {
                Read(damaged).Find(IPAddress.Parse("192.0.2.1"));
            }
            catch (InvalidDataException)
            {
                refused++;
            }
        }

        Assert.That(refused, Is.InRange(1, 99));
    }

    [Test]
    public void The_longest_prefix_wins_in_any_order([Values] bool isSorted)
    {
        var random = new Random(2);
        (int First, int Length)[] prefixes =
        [
            .. Enumerable
                .Range(0, 300)
                .Select(_ => random.Next(22, 33))
                .Select(length => (random.Next(4_096) & -(1 << (32 - length)), length))
                .Distinct()
                .OrderBy(prefix => isSorted ? prefix.Item1 : 0),
        ];
        NetworkTable table = Read(string.Concat(prefixes.Select(one => $"{Address(one.First)}/{one.Length},{Number(one)}\n")));

        for (int address = 0; address < 4_200; address++)
        {
            string expected = prefixes
                .Where(one => address >= one.First && address < one.First + (1 << (32 - one.Length)))
                .OrderByDescending(one => one.Length)
                .Select(one => $"AS{Number(one)}")
                .FirstOrDefault("10.0.0.0/16");
            Assert.That(table.Find(IPAddress.Parse(Address(address))).Network, Is.EqualTo(expected));
        }

        static string Address(int offset) => $"10.0.{offset >> 8}.{offset & 0xFF}";
        static int Number((int First, int Length) prefix) => 1 + ((prefix.First + prefix.Length) % 5);
    }

    [Test]
    public void Loading_allocates_14_bytes_for_each_range_and_gap()
    {
        byte[] file = Encoding.ASCII.GetBytes(Numbered(100_000));
        long before = GC.GetAllocatedBytesForCurrentThread();
        NetworkTable table = Read(file);
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        Assert.That(table.Rows, Is.EqualTo(100_000));
        Assert.That(allocated, Is.LessThan((200_000 * 14) + (1 << 20)));
    }

    [TestCase("empty", "no AS numbers")]
    [TestCase("HTML", "line 1 is not a range with an AS number")]
    [TestCase("countries", "line 1 is not a range with an AS number")]
    [TestCase("binary", "neither text nor a complete MMDB file")]
    [TestCase("long line", "line 1 exceeds 4096 characters")]
    [TestCase("overlaps", "limit of 256 overlapping ranges")]
    [TestCase("cut text", "truncated in line 2000")]
    [TestCase("cut gzip", "gzip file is truncated")]
    [TestCase("cut ZIP", "ZIP file is truncated")]
    [TestCase("cut MMDB", "neither text nor a complete MMDB file")]
    [TestCase("corrupt gzip", "gzip file is corrupt")]
    [TestCase("gzip bomb", "more than 100 times its size")]
    [TestCase("ZIP bomb", "more than 100 times its size")]
    public void An_unusable_file_is_refused_with_its_cause(string damage, string cause)
    {
        byte[] text = Encoding.ASCII.GetBytes(Numbered(2_000));
        byte[] file = damage switch
        {
            "empty" => [],
            "HTML" => "<!DOCTYPE html>\n<p>Log in, please</p>\n"u8.ToArray(),
            "countries" => "192.0.2.0,192.0.2.255,IR\n"u8.ToArray(),
            "binary" => [.. "BZh91AY"u8, 0, 1, 2],
            "long line" => Encoding.ASCII.GetBytes(new string('1', 50_000)),
            "overlaps" => Encoding.ASCII.GetBytes(string.Concat(Enumerable.Range(1, 300).Select(i => $"{i},{1_000 - i},{i}\n"))),
            "cut text" => text[..^18],
            "cut gzip" => Gzip(text)[..^100],
            "cut ZIP" => Zip(("a.csv", Numbered(100)))[..^30],
            "cut MMDB" => File.ReadAllBytes(Mmdb("maxmind-24.mmdb"))[..1_000],
            "corrupt gzip" => [0x1F, 0x8B, .. text],
            "gzip bomb" => Gzip(new byte[4 << 20]),
            _ => Zip(("a.csv", new string('\n', 4 << 20))),
        };

        Assert.That(() => Read(file), Throws.TypeOf<InvalidDataException>().With.Message.Contains(cause));
    }

    [Test]
    public async Task The_log_and_the_doctor_name_skipped_lines_and_an_oversized_file()
    {
        using var folder = new TemporaryFolder();
        using var log = new LogSink();
        string file = folder.File("networks.csv");
        await File.WriteAllTextAsync(file, "192.0.2.0/24,64501\n192.0.2/24,1\n192.0.2.9,192.0.2.1,1\n192.0.2.1,2001:db8::,1\n");

        Assert.That(NetworkFile.Read(file, log.CreateLogger("")).Rows, Is.EqualTo(1));
        Finding finding = await new NetworksCheck(file).LookAsync(null!, default);
        Assert.That(finding.State, Is.EqualTo(FindingState.Hint));
        Assert.That(new[] { finding.Text, log.Warnings.Single() }, Has.All.Contains("skipped: 3, starting with line 2"));

        using (FileStream sparse = File.OpenWrite(file))
        {
            sparse.SetLength((512 << 20) + 1);
        }

        Assert.That(NetworkFile.Read(file, log.CreateLogger("")), Is.SameAs(NetworkTable.None));
        Assert.That(log.Warnings.Last(), Does.Contain("limit of 512 MiB"));
        await Assert.ThatAsync(() => new NetworksCheck(file).LookAsync(null!, default), Throws.TypeOf<OperatorException>());
    }

    private static TestCaseData Table(string name, string country, string text) => new TestCaseData(text, country).SetArgDisplayNames(name);

    private static void AssertSample(NetworkTable table, string country, bool hasIpv6 = true)
    {
        string[] addresses = ["192.0.1.255", "192.0.2.0", "192.0.2.255", "192.0.3.0", "2001:db8:1::1", "2001:db9::"];
        Assert.That(
            addresses.Select(address => table.Find(IPAddress.Parse(address)).Network),
            Is.EqualTo(["192.0.0.0/16", "AS64501", "AS64501", "192.0.0.0/16", hasIpv6 ? "AS64502" : "2001:0db8::/32", "2001:0db9::/32"])
        );
        Assert.That((table.Find(IPAddress.Parse("192.0.2.1")).Country, table.Warning), Is.EqualTo((country, "")));
    }
}
