using System.Net;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Reads the document in which an operator names those who look at the servers.</summary>
/// <param name="kinds">The kinds of observers that there are.</param>
internal sealed class ObservationDocument(IEnumerable<IReachSourceReader> kinds)
{
    private const string File = "observers";
    private const int LongestEverySeconds = 3_600;
    private const string Controls = "controls";
    private const int MaxControls = 4;
    private const int HttpsPort = 443;

    /// <summary>Reads it.</summary>
    /// <exception cref="OperatorException">It can't be used; the message says where and why.</exception>
    public ObservationPlan Read(string text)
    {
        ConfigurationSource source = ConfigurationSource.Parse(File, text, "Correct it.");
        var root = new SettingsSection(source, source.Root, "$");
        var every = TimeSpan.FromSeconds(root.Number("everySeconds", 1, LongestEverySeconds, fallback: 60));
        IReadOnlyList<string> countries = root.Texts("countries");
        IReadOnlyList<IPEndPoint> controls = root.Has(Controls) ? ReadControls(root) : ObservationPlan.None.Controls;
        IReadOnlyList<SettingsSection> sections = root.Sections("observers");
        var sources = new List<IReachSource>(sections.Count);
        foreach (SettingsSection section in sections)
        {
            IReachSource observer = ReadSource(section);
            section.Close();
            sources.Add(sources.TrueForAll(other => other.Name != observer.Name)
                ? observer
                : throw section.Error("name", $"two observers are named {observer.Name}. Give each a unique name."));
        }

        root.Close();
        return new ObservationPlan { Every = every, Sources = sources, Controls = controls, Rules = new BanRules { Countries = countries } };
    }

    // A name would be resolved by the censor's DNS.
    private static IPEndPoint[] ReadControls(SettingsSection root)
    {
        IReadOnlyList<string> texts = root.TextOrTexts(Controls);
        return texts.Count > MaxControls
            ? throw root.Error(Controls, $"at most {MaxControls} control targets are expected.")
            : [.. texts.Select(Read).Distinct()];

        IPEndPoint Read(string text) =>
            FleetRules.IsAddress(text) ? new IPEndPoint(IPAddress.Parse(text), HttpsPort)
            : FleetRules.IsAddress(text.Split(':')[0]) && IPEndPoint.TryParse(text, out IPEndPoint? target) && target.Port > 0 ? target
            : throw root.Error(Controls, $"'{FleetRules.ToText(text)}' is not an IPv4 address. Write it as 192.0.2.1 or 192.0.2.1:443.");
    }

    private IReachSource ReadSource(SettingsSection section)
    {
        string name = section.Text("name").Trim();
        if (!FleetRules.IsName(name))
        {
            throw section.Error(
                "name", $"'{name}' is not a valid name. Use 1 to {FleetLimits.NameLength} lower-case letters, digits and hyphens.");
        }

        return kinds.FirstOrDefault(kind => section.Has(kind.Key)) is { } kind
            ? kind.Read(name, section)
            : throw section.Error("name", $"observer {name} has no source. Add one of {string.Join(", ", kinds.Select(one => one.Key))}.");
    }
}
