using System.Buffers.Binary;
using System.Net;
using System.Text;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Tests.Orchestrator.Bans;
using NexaLoak.Tests.Orchestrator.Compatibility.Panels;
using NexaLoak.Tests.Orchestrator.Users;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Fuzzing;

/// <summary>Files of other products: the users of panels, and network tables.</summary>
public sealed class ImportFuzzTests
{
    private const int PageBytes = 512;

    private const string Users = """
        { "users": [
          { "username": "dora", "status": "active", "expire": 1798761600, "data_limit": 1000, "used_traffic": 7, "device_limit": 2,
            "data_limit_reset_strategy": "month", "created_at": "2026-01-01T00:00:00", "note": "a note",
            "proxies": { "vless": { "id": "00000000-0000-0000-0000-000000000001" } } },
          { "username": "emil", "status": "on_hold", "on_hold_expire_duration": 86400,
            "proxies": { "vmess": { "id": "00000000-0000-0000-0000-000000000002" } } } ] }
        """;

    private static readonly string[] Tables =
    [
        TableSamples.Numbered(4),
        "203.0.113.0\t203.0.113.255\t64501\tIR\tEXAMPLE\n2001:db8::\t2001:db8::ffff\t64502\tDE\tEXAMPLE\n",
        "network,autonomous_system_number,autonomous_system_organization\n203.0.113.0/24,64501,\"A, B\"\n2001:db8::/32,64502,C\n",
    ];

    [Test]
    public void Panel_responses()
    {
        using var fleet = new ImportFleet();
        Fuzzer.Run(200, new JsonMutator([Users]).Next, input => Import(fleet, input));
    }

    [TestCase("x-ui")]
    [TestCase("marzban")]
    public void Panel_databases(string panel)
    {
        using var fleet = new ImportFleet();
        byte[] file = Database(panel);
        Fuzzer.Run(
            200,
            random => random.Next(10) == 0 ? ByteMutator.Mutate(random, file) : ByteMutator.Overwrite(random, file),
            input => Import(fleet, input)
        );
    }

    [Test]
    public void Dumps_archives_and_tables([Values("dump", "zip", "tar", "csv")] string kind)
    {
        using var fleet = new ImportFleet();
        byte[] dump = PanelSamples.Utf8(PanelSamples.MarzbanDump("dora"));
        byte[] file = kind switch
        {
            "dump" => dump,
            "zip" => PanelSamples.Zip(("dump.sql.gz", PanelSamples.Gzip(dump))),
            "tar" => PanelSamples.Tar(("db_backup.sql", dump)),
            _ => PanelSamples.Utf8("name;expires;quota (GB);devices;note\ndora;3/25/30 1:30 PM;1,5E+00;2;\"a;b\"\nemil;30d;1 000;;"),
        };
        Fuzzer.Run(100, random => ByteMutator.Mutate(random, file), input => Import(fleet, input));
    }

    [Test]
    public void A_database_whose_pages_share_their_children_is_refused()
    {
        // Each of 12 interior pages has 50 pointers to the next page. No path is too deep, and there are 50^12 paths.
        byte[] file = new byte[13 * PageBytes];
        Database("x-ui").AsSpan(0, 100).CopyTo(file);
        file[12 * PageBytes] = 13;
        for (int page = 0; page < 12; page++)
        {
            int header = page == 0 ? 100 : page * PageBytes;
            (file[header], file[header + 4], file[header + 11]) = (5, 49, (byte)(page + 2));
            for (int cell = 0; cell < 49; cell++)
            {
                BinaryPrimitives.WriteUInt16BigEndian(file.AsSpan(header + 12 + (2 * cell)), (ushort)((header % PageBytes) + 8));
            }
        }

        using var fleet = new ImportFleet();
        Assert.That(Fuzzer.Check(file, input => Import(fleet, input)), Is.False);
    }

    [Test]
    public void A_3x_ui_token_is_never_taken_for_a_signed_one()
    {
        using var fleet = new ImportFleet();
        byte[] file = Encoding.Latin1.GetBytes(
            Encoding.Latin1.GetString(Database("x-ui")).Replace("\"s00\"", "\"*xy\"", StringComparison.Ordinal)
        );
        Assert.That(Fuzzer.Check(file, input => Import(fleet, input)), Is.True);
        Assert.That(fleet["u00"].HasSignedTokens, Is.False);
    }

    [Test]
    public void Mmdb_tables()
    {
        byte[][] files = [.. ((string[])["ipinfo-32", "ipv4-28", "maxmind-24"]).Select(name => Corpus.ReadBytes($"Bans/Mmdb/{name}.mmdb"))];
        Fuzzer.Run(100, random => ByteMutator.Overwrite(random, random.Pick(files)), ReadTable);
    }

    [Test]
    public void Text_tables() => Fuzzer.Run(300, ByteMutator.Of(Tables), ReadTable);

    [Test]
    public void Compressed_tables()
    {
        byte[] zip = TableSamples.Zip(("a.csv", Tables[2]), ("b.tsv", Tables[1]));
        byte[][] files = [zip, TableSamples.Gzip(Encoding.UTF8.GetBytes(Tables[0]))];
        Fuzzer.Run(300, random => ByteMutator.Overwrite(random, random.Pick(files)), ReadTable);
    }

    private static byte[] Database(string panel) => Corpus.ReadBytes($"Fuzzing/Databases/{panel}.sqlite");

    private static bool Import(ImportFleet fleet, byte[] file)
    {
        fleet.Inner.Reset();
        try
        {
            fleet.Import(file);
        }
        catch (OperatorException error)
        {
            Fuzzer.Require(
                error.Message.StartsWith("The file cannot", StringComparison.Ordinal),
                $"a readable file is imported: {error.Message}"
            );
            throw;
        }

        fleet.Inner.ReadAll();
        return true;
    }

    private static bool ReadTable(byte[] file)
    {
        NetworkTable table;
        try
        {
            table = TableSamples.Read(file);
        }
        catch (Exception error) when (error is InvalidDataException or IOException)
        {
            return false;
        }

        IPAddress[] addresses = [IPAddress.Any, IPAddress.Broadcast, IPAddress.Parse("203.0.113.9"), IPAddress.Parse("2001:db8::9")];
        Fuzzer.Require(addresses.All(address => FleetRules.IsText(table.Find(address).Network)), "a network's name is one line");
        return true;
    }
}
