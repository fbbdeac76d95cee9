using System.IO.Compression;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Up.Preflight;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>A panel's users and settings at one moment.</summary>
/// <param name="Archive">A file with them for <c>nexaloak users import</c>.</param>
/// <param name="Setup">The settings.</param>
/// <param name="Users">The users.</param>
/// <param name="Links">The links of the inbounds.</param>
/// <param name="SigningKey">The key of Marzban's subscription URLs; <c>null</c> for 3x-ui.</param>
internal sealed record PanelSnapshot(string Archive, PanelSetup Setup, PanelUser[] Users, PanelLinks Links, string? SigningKey)
{
    private const string Manual = "To move by hand, create the fleet on another server, and run 'nexaloak users import'.";

    private readonly Lazy<Dictionary<PanelUser, ImportedUserResponse>> _imports = new(() => PlanImport(Users));

    /// <summary>The groups of the users who need one for an inbound, with commas.</summary>
    public Dictionary<string, string> Groups { get; } = InboundGroups.Assign(Setup, [.. Users.Where(user => user.Error is null)]);

    /// <exception cref="OperatorException">The database or the config is missing, damaged or of an unknown kind.</exception>
    public static async Task<PanelSnapshot> TakeAsync(
        string kind,
        PanelWorkspace panel,
        ServerFacts server,
        CancellationToken cancellationToken
    )
    {
        await panel.LoadEnvironmentAsync(cancellationToken);
        string path = (kind == PanelSearch.Xui ? XuiSetup.DatabaseOf(panel) : MarzbanSetup.DatabaseOf(panel))
            ?? throw new OperatorException($"{kind} uses a database server, and a takeover reads only SQLite. {Manual}");
        try
        {
            string copy = await panel.CopyAsync(path, "panel.db", cancellationToken) ?? throw new InvalidDataException("It is missing.");
            JsonObject? config = kind == PanelSearch.Marzban ? await MarzbanSetup.ReadConfigAsync(panel, cancellationToken) : null;

            // Opening a database changes it.
            string archive = Pack(copy, config);
            using var database = new PanelDatabase(copy);
            if (!database.Cell("PRAGMA quick_check").SequenceEqual("ok"u8))
            {
                throw new InvalidDataException("It is damaged.");
            }

            if (PanelSearch.PanelOf(database) != kind || database.Has("users", "proxy_settings"))
            {
                throw new InvalidDataException($"It does not have the tables of {kind}.");
            }

            PanelSetup setup = config is null ? XuiSetup.Read(database, panel, server) : MarzbanSetup.Read(database, panel, config);
            using var file = new PanelFile(archive, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
            return new PanelSnapshot(archive, setup, [.. file.Users], file.Links, file.Keys.Values.FirstOrDefault());
        }
        catch (Exception error) when (PanelLinks.IsMalformed(error))
        {
            throw new OperatorException(
                $"The database {path} or the Xray config of {kind} cannot be read. {error.Message} "
                    + "Repair it, or restore the panel's backup.",
                error
            );
        }
    }

    /// <summary>The last part of a user's subscription URL.</summary>
    public string TokenOf(PanelUser user, long nowUnixMs) =>
        SigningKey is { } key
            ? SignedToken.Issue(user.Record.Name, (nowUnixMs / TimeSpan.MillisecondsPerSecond) + 1, key)
            : Uri.EscapeDataString(user.Record.PanelToken);

    /// <summary>The users whose links are in a user's subscription.</summary>
    public PanelUser[] SharingUrlWith(PanelUser user) =>
        SigningKey is null ? Array.FindAll(Users, one => one.Error is null && one.Record.PanelToken == user.Record.PanelToken) : [user];

    /// <summary>What an import into a new fleet does with a user.</summary>
    public ImportedUserResponse ImportOf(PanelUser user) => _imports.Value[user];

    public bool IsImported(PanelUser user) => ImportOf(user).Result == "added";

    /// <summary>A user as the fleet will have it.</summary>
    public FleetUser InFleet(PanelUser user, long nowUnixMs) =>
        Quota.Judge(
            FleetUser.From(user.Record) with
            {
                Groups = Groups.GetValueOrDefault(user.Record.Name, user.Record.Groups),
            },
            FleetTraffic.None,
            nowUnixMs
        );

    private static Dictionary<PanelUser, ImportedUserResponse> PlanImport(PanelUser[] users)
    {
        FleetData fleet = FleetData.Empty with { AgreedKinds = CommandKinds.Known };
        var plan = new ImportPlan(fleet, new UserImportRequest(), DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        return users.ToDictionary(user => user, plan.Plan);
    }

    private static string Pack(string database, JsonObject? config)
    {
        string archive = $"{database}-{Guid.NewGuid():N}.zip";
        using var zip = new ZipArchive(File.Create(archive), ZipArchiveMode.Create);
        zip.CreateEntryFromFile(database, "panel.db", CompressionLevel.Fastest);
        zip.CreateEntryFromFile($"{database}-wal", "panel.db-wal", CompressionLevel.Fastest);
        if (config is not null)
        {
            using var text = new StreamWriter(zip.CreateEntry(PanelFile.MarzbanConfig).Open());
            text.Write(config.ToJsonString());
        }

        return archive;
    }
}
