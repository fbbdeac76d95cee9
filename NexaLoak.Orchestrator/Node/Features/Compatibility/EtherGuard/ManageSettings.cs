using System.Collections.Immutable;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Features.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace NexaLoak.Orchestrator.Compatibility.EtherGuard;

/// <summary>What the manage API goes by: the keys of EtherGuard's super node that are about it.</summary>
internal sealed record ManageSettings
{
    /// <summary>The parts of the API, each with a password of its own.</summary>
    public const string ShowState = "ShowState", AddPeer = "AddPeer", DelPeer = "DelPeer", UpdatePeer = "UpdatePeer", UpdateSuper = "UpdateSuper";

    private const string Section = "Passwords";
    private static readonly string[] Parts = [ShowState, AddPeer, DelPeer, UpdatePeer, UpdateSuper];

    /// <summary>With every part switched off.</summary>
    public static ManageSettings None { get; } = new();

    /// <summary>The passwords by part. A part without one is switched off.</summary>
    public ImmutableDictionary<string, string> Passwords { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Whether passwords and private keys may stand in addresses, which proxies and shells write down.</summary>
    public bool PasswordInUrl { get; init; }

    /// <summary>An operator's lines for the configuration of each guest; empty for none.</summary>
    public string EdgeTemplate { get; init; } = "";

    /// <summary>Whether the document names a file in place of such lines, as EtherGuard's own does.</summary>
    public bool NamesFile { get; init; }

    /// <summary>What the document says of the mesh itself, as <c>nexaloak mesh set</c> takes it.</summary>
    public ImmutableArray<string> OfMesh { get; init; } = [];

    /// <summary>The settings without the passwords and the template.</summary>
    public EtherGuardConfigResponse ToResponse() =>
        new([.. Parts.Where(Passwords.ContainsKey)], [.. Parts.Except(Passwords.Keys)], NamesFile, [.. OfMesh]);

    /// <summary>Reads the document, YAML or JSON: EtherGuard's own file does.</summary>
    /// <exception cref="OperatorException">It can't be used.</exception>
    public static ManageSettings Parse(string text)
    {
        if (string.IsNullOrWhiteSpace(text))
        {
            return None;
        }

        YamlMappingNode root = YamlText.Read(text, $"Write '{Section}:', and below it a line such as '  {ShowState}: …'");
        YamlMappingNode passwords = root.Find(Section) as YamlMappingNode ?? new YamlMappingNode();
        string template = root.Find(nameof(EdgeTemplate)).Text();
        bool namesFile = template.Length > 0 && !template.Contains('\n', StringComparison.Ordinal) && template.EndsWith(".yaml", StringComparison.OrdinalIgnoreCase);
        return passwords.Children.Keys.Select(key => key.Text()).FirstOrDefault(name => !Parts.Contains(name, StringComparer.OrdinalIgnoreCase)) is { } unknown
                ? throw new OperatorException($"There is no password '{unknown}'. The valid names are {Words.List(Parts)}.")
            : !namesFile && GuestFile.Objection(template) is { } objection ? throw new OperatorException(
                $"EdgeTemplate must hold lines for the WireGuard configuration of external peers. {objection}")
            : new ManageSettings
            {
                Passwords = Parts.Select(part => KeyValuePair.Create(part, passwords.Find(part).Text())).Where(part => part.Value.Length > 0).ToImmutableDictionary(),
                PasswordInUrl = root.Find(nameof(PasswordInUrl)).Text().Equals("true", StringComparison.OrdinalIgnoreCase),
                EdgeTemplate = namesFile ? "" : template,
                NamesFile = namesFile,
                OfMesh = [.. ReadMesh(root)],
            };
    }

    /// <summary>What <see cref="Parse"/> reads again, and nothing else of the document: that may hold keys of another network. Empty when there is nothing to keep.</summary>
    public string ToText()
    {
        // Guests get the template, and leave by their own keys, also when every part is off.
        if (Passwords.IsEmpty && EdgeTemplate.Length == 0 && !PasswordInUrl)
        {
            return "";
        }

        var root = new YamlMappingNode
        {
            { Section, new YamlMappingNode(Passwords.Select(part => KeyValuePair.Create<YamlNode, YamlNode>(part.Key, Quoted(part.Value)))) },
            { nameof(PasswordInUrl), PasswordInUrl ? "true" : "false" },
            { nameof(EdgeTemplate), Quoted(EdgeTemplate) },
        };
        using var text = new StringWriter();
        new YamlStream(new YamlDocument(root)).Save(text, assignAnchors: false);
        return text.ToString();
    }

    private static YamlScalarNode Quoted(string value) => new(value) { Style = ScalarStyle.DoubleQuoted };

    // EtherGuard has some of them at the top, and others in a section.
    private static IEnumerable<string> ReadMesh(YamlMappingNode root)
    {
        var section = root.Find("GraphRecalculateSetting") as YamlMappingNode;
        foreach (string name in SettingWords.Of(new MeshSettings()).Select(setting => setting.Split('=')[0]))
        {
            string value = (root.Find(name) ?? section?.Find(name)).Text();
            if (value.Length > 0)
            {
                yield return $"{name}={value.ToLowerInvariant() switch { "true" => "on", "false" => "off", var other => other }}";
            }
        }
    }
}
