using System.Net;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Reads the document in which an operator names those who look at the servers.</summary>
/// <param name="kinds">The kinds of observers that there are.</param>
internal sealed partial class ObservationDocument(IEnumerable<IReachSourceReader> kinds)
{
    private const string File = "observers";
    private const int LongestEverySeconds = 3_600;
    private const string Controls = "controls";
    private const int MaxControls = 4;
    private const int HttpsPort = 443;

    /// <summary>Reads it.</summary>
    /// <param name="text">The document.</param>
    /// <param name="submittedTo">The state, if an operator is setting the document. A stored one is not checked for typos again.</param>
    /// <exception cref="OperatorException">It can't be used; the message says where and why.</exception>
    public ObservationPlan Read(string text, FleetData? submittedTo = null)
    {
        ConfigurationSource source = ConfigurationSource.Parse(File, text, "Correct it.");
        var root = new SettingsSection(source, source.Root, "$");
        var every = TimeSpan.FromSeconds(root.Number("everySeconds", 1, LongestEverySeconds, fallback: 60));
        IReadOnlyList<string> countries = root.Texts("countries");
        IReadOnlyList<IPEndPoint> controls = ReadControls(root);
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
        if (submittedTo is not null)
        {
            RefuseTypos(root, controls, submittedTo);
        }

        return new ObservationPlan { Every = every, Sources = sources, Controls = controls, Rules = new BanRules { Countries = countries } };
    }

    private static void RefuseTypos(SettingsSection root, IReadOnlyList<IPEndPoint> controls, FleetData fleet)
    {
        if (fleet.Nodes.Values.FirstOrDefault(node => controls.Any(one => one.Address.ToString() == node.Address)) is { } own)
        {
            throw root.Error(Controls, $"{own.Address} is the fleet's server {own.Name}. Choose a foreign host outside the fleet.");
        }

        if (root.Texts("countries").Select(ObserverPlace.CountryError).FirstOrDefault(error => error is not null) is { } listed)
        {
            throw root.Error("countries", listed);
        }

        foreach (SettingsSection section in root.Sections("observers"))
        {
            if (Placeholder().Match(section.Text("url", "")) is { Success: true } unknown)
            {
                throw section.Error("url", $"{unknown.Value} is not replaced. Write {{address}} or {{port}}.");
            }

            if (ObserverPlace.CountryError(ObserverPlace.Read(section, "country", "")) is { } error)
            {
                throw section.Error("country", error);
            }
        }
    }

    [GeneratedRegex(@"\{(?!address\}|port\})\s*[A-Za-z]{1,20}\s*\}")]
    private static partial Regex Placeholder();

    // A name would be resolved by the censor's DNS.
    private static IReadOnlyList<IPEndPoint> ReadControls(SettingsSection root)
    {
        IReadOnlyList<string> texts = root.TextOrTexts(Controls);
        return !root.Has(Controls) ? ObservationPlan.None.Controls
            : texts.Count > MaxControls ? throw root.Error(Controls, $"at most {MaxControls} control targets are expected.")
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
