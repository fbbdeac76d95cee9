using System.Reflection;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Providers.Clouds;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Reads the document in which an operator says where the fleet rents servers.</summary>
/// <param name="self">This server.</param>
/// <param name="kinds">The kinds of providers that there are.</param>
internal sealed class CloudDocument(NodeDescription self, IEnumerable<ICloudReader> kinds)
{
    /// <summary>Name of the script that nexaloak brings along.</summary>
    public const string OwnScript = "standard";

    private const string Source = "clouds";
    private const int MostServers = 1_000;
    private const int MostMinutes = 10_080;
    private const int MostMegabits = 400_000;

    /// <summary>Reads it.</summary>
    /// <param name="text">The document with its files, as one text.</param>
    /// <exception cref="OperatorException">It can't be used; the message says where and why.</exception>
    public CloudPlan Read(string text)
    {
        var bundle = DocumentBundle.Parse(text);
        ConfigurationSource source = ConfigurationSource.Parse(Source, bundle.Document, "Correct it.");
        var root = new SettingsSection(source, source.Root, "$");
        IReadOnlyList<ICloud> clouds = ReadClouds(root, bundle.Files);
        IReadOnlyList<string> scripts = root.Texts("setUp");
        SettingsSection limits = root.Section("limits");
        var plan = new CloudPlan
        {
            DeletionsPerHour = limits.Has("deletionsPerHour") ? limits.Number("deletionsPerHour", 0, DeletionCommands.MaxPerHour) : null,
            Limits = ReadLimits(limits),
            HasScripts = clouds.Any(cloud => cloud.IsScript) || scripts.Any(name => name != OwnScript),
            HasOwnSetUp = scripts.Any(name => name != OwnScript),
            Clouds = clouds,
            ReplaceAfter = TimeSpan.FromMinutes(root.Number("replaceAfterMinutes", 0, MostMinutes, fallback: 10)),
            Scale = root.Has("scale") ? ReadScale(root.Section("scale")) : null,
            SetUp = scripts.Count == 0 ? [ReadOwnScript()] : [.. scripts.Select(name => name == OwnScript ? ReadOwnScript() : bundle.Files.GetValueOrDefault(name)
                ?? throw root.Error(
                    "setUp",
                    $"the content of {name} is missing. Set the cloud config with 'nexaloak clouds set FILE', "
                        + $"which uploads the script too."))],
            User = root.Text("sshUser", "root").Trim(),
            SshPort = root.Number("sshPort", 1, ushort.MaxValue, fallback: 22),
            SshKeys = OperatorKeys.Read(root),
            OrphanGrace = TimeSpan.FromMinutes(root.Number("orphanMinutes", 0, MostMinutes, fallback: 30)),
            NewSetting = FindNewSetting(root, limits),
        };
        root.Close();
        return plan;
    }

    private static string? FindNewSetting(SettingsSection root, SettingsSection limits)
    {
        IReadOnlyList<SettingsSection> entries = root.Sections("clouds");
        return limits.KeysOf("monthly") is not null ? "limits.monthly by currency"
            : root.Has("sshKeys") ? "sshKeys"
            : entries.Any(entry => entry.HasList("size")) ? "A list in 'size'"
            : entries.Any(entry => entry.Has("currency")) ? "currency"
            : entries.Any(entry => entry.Has("addressMonthly")) ? "addressMonthly"
            : null;
    }

    private static MachineLimits ReadLimits(SettingsSection section)
    {
        var limits = new MachineLimits(
            section.Number("servers", 0, MostServers),
            section.Number("perHour", 0, MostServers, fallback: 3),
            section.Number("perDay", 0, MostServers, fallback: 10),
            MonthlyCents: 0);
        limits = MonthlyLimitReader.Read(section, limits);
        section.Close();
        return limits;
    }

    private static ScaleRules ReadScale(SettingsSection section)
    {
        int least = section.Number("least", 0, MostServers, fallback: 0);
        var rules = new ScaleRules(least, section.Number("most", least, MostServers), section.Number("megabits", 1, MostMegabits, fallback: 1_000));
        section.Close();
        return rules;
    }

    private List<ICloud> ReadClouds(SettingsSection root, IReadOnlyDictionary<string, string> files)
    {
        var clouds = new List<ICloud>();
        foreach (SettingsSection section in root.Sections("clouds"))
        {
            string name = section.Text("name").Trim();
            if (!CloudCommands.IsCloud(name) || clouds.Exists(other => other.Name == name))
            {
                throw section.Error(
                    "name",
                    $"'{name}' is not a valid, unique name. Use 1 to {CloudCommands.CloudLength} lower-case letters, digits and hyphens.");
            }

            ICloudReader kind = kinds.FirstOrDefault(kind => section.Has(kind.Key))
                ?? throw section.Error("name", $"{name} has no provider. Add one of {string.Join(", ", kinds.Select(one => one.Key))}.");
            clouds.Add(kind.Read(new CloudSite(name, self.Cluster, files), section));
            section.Close();
        }

        return clouds;
    }

    private static string ReadOwnScript()
    {
        using Stream script = Assembly.GetExecutingAssembly().GetManifestResourceStream("set-up")!;
        using var reader = new StreamReader(script);
        return reader.ReadToEnd();
    }
}
