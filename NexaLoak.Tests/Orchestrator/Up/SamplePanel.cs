using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using NexaLoak.Orchestrator.Up.Panels;
using NexaLoak.Orchestrator.Up.Preflight;
using NexaLoak.Tests.Orchestrator.Compatibility.Panels;
using NUnit.Framework;
using SQLitePCL;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary>The files of the acceptance tests' stand-in panels, in memory.</summary>
internal sealed class SamplePanel : IPanelFiles, IDisposable
{
    public const string Domain = "panel.example.com";

    private readonly TempDirectory _folder = new();
    private readonly string _kind;

    /// <param name="kind">The panel.</param>
    /// <param name="changes">SQL that changes its database.</param>
    public SamplePanel(string kind, string changes = "")
    {
        _kind = kind;
        string source = Path.Combine(Acceptance.World.Script("panels"), kind.ToLowerInvariant());
        Files[kind == PanelSearch.Xui ? "x-ui.db" : "db.sqlite3"] = Database(File.ReadAllText($"{source}/database.sql") + changes);
        Files["fullchain.pem"] = Files["privkey.pem"] = Files["key.pem"] = PanelSamples.Utf8(SelfSigned.Pem(Domain, Domain, lastDay: 900));
        Files["geoip.dat"] = Files["geosite.dat"] = Files["geosite_IR.dat"] = [1];
        if (kind == PanelSearch.Marzban)
        {
            Files[".env"] = File.ReadAllBytes($"{source}/env");
            Files[PanelFile.MarzbanConfig] = File.ReadAllBytes($"{source}/{PanelFile.MarzbanConfig}");
        }
    }

    /// <summary>Its files, by their names without a directory.</summary>
    public Dictionary<string, byte[]> Files { get; } = [];

    public SampleSubscriptions Subscriptions { get; } = new();

    /// <summary>Whether only its container has them.</summary>
    public bool IsContained { get; init; }

    /// <summary>What its Xray says of its version.</summary>
    public string XrayBanner { get; init; } = "Xray 25.12.8 (Xray, Penetrates Everything.)";

    public Task<string> AskVersionAsync(string prefix, CancellationToken cancellationToken) => Task.FromResult(XrayBanner);

    public Task<string> ReadEnvironmentAsync(CancellationToken cancellationToken) => Task.FromResult("PWD=/panel");

    public async Task CopyAsync(string path, string target, CancellationToken cancellationToken)
    {
        await File.WriteAllBytesAsync(target, Files.GetValueOrDefault(Path.GetFileName(path), []), cancellationToken);
        await File.WriteAllTextAsync($"{target}-wal", "", cancellationToken);
    }

    public Task<string?> LocateAsync(string path, CancellationToken cancellationToken) => Task.FromResult(IsContained ? null : path);

    /// <summary>Does what the checks of <c>nexaloak up</c> do.</summary>
    public async Task<(PanelSnapshot Snapshot, PanelConversion Conversion, PanelReview Review)> ReadAsync()
    {
        var workspace = new PanelWorkspace(this, _folder.Path);
        var server = new ServerFacts("h1", "address 203.0.113.1\nlistener 2096 x-ui\nend");
        var obstacles = new Obstacles();
        PanelSnapshot snapshot = await PanelSnapshot.TakeAsync(_kind, workspace, server, default);
        Subscriptions.Users = snapshot.Users;
        var conversion = await PanelConversion.RunAsync(snapshot, workspace, Subscriptions, server, new([], Domain), obstacles, default);
        obstacles.RequireNone();
        return (snapshot, conversion, new PanelReview(snapshot, conversion, Domain, PanelSamples.Now));
    }

    public void Dispose() => _folder.Dispose();

    private byte[] Database(string sql)
    {
        string file = Path.Combine(_folder.Path, "source.db");
        PanelDatabase.LoadLibrary();
        raw.sqlite3_open(file, out sqlite3 database);
        using (database)
        {
            Assert.That(raw.sqlite3_exec(database, sql, out string error), Is.Zero, error);
            if (_kind == PanelSearch.Xui)
            {
                ReadHardwareLimits(database);
            }
        }

        return File.ReadAllBytes(file);
    }

    // The highest limit among a subscription's enabled clients holds for all of them.
    private void ReadHardwareLimits(sqlite3 database)
    {
        const string Query = "SELECT sub_id, max(limit_hwid) FROM clients WHERE enable AND limit_hwid > 0 GROUP BY sub_id";
        Assert.That(raw.sqlite3_prepare_v2(database, Query, out sqlite3_stmt rows), Is.Zero);
        using (rows)
        {
            while (raw.sqlite3_step(rows) == raw.SQLITE_ROW)
            {
                Subscriptions.HardwareLimits[raw.sqlite3_column_text(rows, 0).utf8_to_string()] = raw.sqlite3_column_int64(rows, 1);
            }
        }
    }
}
