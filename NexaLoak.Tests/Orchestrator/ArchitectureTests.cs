using System.Text.RegularExpressions;
using System.Xml.Linq;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Which project and folder of <c>NexaLoak.Orchestrator</c> may use which. See <c>docs/development/orchestrator.md</c>.</summary>
public sealed partial class ArchitectureTests
{
    private static readonly string Root = Path.Combine(Repository.Root, "NexaLoak.Orchestrator");

    private static readonly Dictionary<string, string[]> ProjectReferences = new()
    {
        ["NexaLoak.Contracts"] = [],
        ["NexaLoak.State"] = ["NexaLoak.Contracts", "Raft.Core"],
        ["NexaLoak.Xray"] = ["NexaLoak.Contracts", "NexaLoak.State"],
        ["NexaLoak.Runtime"] = ["NexaLoak.Contracts", "NexaLoak.State", "Raft.Core", "Raft.Transport.Grpc"],
        ["NexaLoak.Providers"] = ["NexaLoak.Runtime"],
        ["NexaLoak.Vpn"] = ["NexaLoak.Runtime", "NexaLoak.Xray"],
        ["NexaLoak.Features"] = ["NexaLoak.Providers", "NexaLoak.Runtime", "NexaLoak.Vpn"],
        ["NexaLoak.Node"] = ["NexaLoak.Features", "NexaLoak.Providers", "NexaLoak.Runtime", "NexaLoak.Vpn", "Raft.Storage.Faster"],
        ["NexaLoak.Demo"] = ["NexaLoak.Node"],
        ["NexaLoak.Orchestrator"] = ["NexaLoak.Contracts", "NexaLoak.State", "NexaLoak.Node", "NexaLoak.Demo"],
    };

    // Whoever is not named knows nobody. A folder always knows what is in it, and the few files beside the folders.
    private static readonly Dictionary<string, string[]> MayKnow = new()
    {
        ["Commands"] =
        [
            "Api", "Compatibility", "Configuration", "Demo", "Doctor", "Features", "Fleet", "Hosting", "Probe", "Processes", "Providers",
            "Recovery", "Remote", "Sealing", "Up", "Xray",
        ],
        ["Recovery"] = ["Api", "Configuration", "Features", "Fleet", "Hosting", "Sealing"],
        ["Remote"] = ["Api", "Configuration", "Fleet", "Processes"],
        ["Hosting"] = ["Api", "Compatibility", "Configuration", "Dashboard", "Features", "Fleet", "Processes", "Providers", "Sealing", "Xray"],
        ["Up"] = ["Api", "Compatibility.Panels", "Configuration", "Features", "Fleet", "Processes", "Providers", "Recovery", "Remote", "Sealing", "Xray"],
        ["Demo.Emulators"] = ["Providers"],
        ["Demo"] = ["Api", "Configuration", "Features", "Processes", "Providers", "Xray"],
        ["Doctor"] = ["Api", "Configuration", "Features", "Hosting", "Processes", "Providers", "Xray"],
        ["Probe"] = ["Configuration", "Features.Bans.Page", "Fleet"],
        ["Dashboard"] = ["Api", "Fleet"],
        ["Compatibility"] = ["Api", "Configuration", "Features", "Fleet", "Xray"],
        ["Features"] = ["Api", "Compatibility", "Configuration", "Fleet", "Processes", "Providers.Certificates", "Providers.Chats", "Providers.Clouds", "Providers.Dns", "Providers.Reach", "Providers.Shell", "Sealing", "Xray"],
        ["Xray"] = ["Fleet"],
        ["Api"] = ["Fleet"],
        ["Processes"] = ["Api", "Configuration"],
        ["Providers"] = ["Configuration", "Fleet"],
        ["Sealing"] = ["Configuration"],
        ["Configuration"] = ["Fleet"],
    };

    // These share one VPN engine, or a file format of another product. All other features interact through the state or an interface.
    private static readonly Dictionary<string, string[]> FeatureMayKnow = new()
    {
        ["Features.Alerts"] = ["Features.Access", "Features.Users"],
        ["Features.Bans.Freezes"] = ["Features.Subscriptions", "Features.Traffic", "Features.Vpn"],
        ["Features.Dns"] = ["Features.Vpn.Impact"],
        ["Features.Health"] = ["Features.Vpn"],
        ["Features.Mesh"] = ["Compatibility.EtherGuard"],
        ["Features.Monitoring.Speed"] = ["Features.Subscriptions", "Features.Vpn"],
        ["Features.Relays"] = ["Compatibility.P2prc", "Features.Vpn"],
        ["Features.Subscriptions"] = ["Compatibility.Panels", "Features.Traffic", "Features.Users", "Features.Vpn"],
        ["Features.Traffic"] = ["Features.Vpn"],
        ["Features.Users"] = ["Compatibility.Panels", "Features.Vpn"],
        ["Features.Vpn"] = ["Features.Traffic"],
    };

    private static IEnumerable<(string File, string Namespace, string Known)> Arrows =>
        from file in Sources("*.cs")
        let text = File.ReadAllText(file)
        let own = Namespace().Match(text)
        where own.Success
        from Match known in Using().Matches(text)
        where known.Groups[1].Value is not "Protos" && !IsWithin(known.Groups[1].Value, "Contracts")
        select (Path.GetRelativePath(Root, file), own.Groups[1].Value, known.Groups[1].Value);

    [Test]
    public void Projects_reference_only_what_they_may()
    {
        var projects = Sources("*.csproj").ToDictionary(file => Path.GetFileNameWithoutExtension(file), XDocument.Load);
        Assert.That(projects.Keys, Is.EquivalentTo(ProjectReferences.Keys));
        foreach ((string name, XDocument project) in projects)
        {
            Assert.That(
                project.Descendants("ProjectReference").Select(one => Path.GetFileNameWithoutExtension(one.Attribute("Include")!.Value)),
                Is.EquivalentTo(ProjectReferences[name]),
                name);
        }
    }

    [TestCase("Contracts")]
    [TestCase("State")]
    [TestCase("Xray")]
    public void A_pure_project_has_no_web_framework(string folder)
    {
        XElement project = XElement.Load(Path.Combine(Root, folder, $"NexaLoak.{folder}.csproj"));
        Assert.That(project.Attribute("Sdk")!.Value, Is.EqualTo("Microsoft.NET.Sdk"));
        Assert.That(project.Descendants("FrameworkReference"), Is.Empty);
    }

    [TestCase(typeof(FleetData))]
    [TestCase(typeof(Inbound))]
    public void A_pure_project_uses_no_assembly_for_networks_processes_or_logs(Type member) => Assert.That(
        member.Assembly.GetReferencedAssemblies().Select(assembly => assembly.Name),
        Has.None.Match(@"^(Microsoft\.|Grpc\.|System\.(Console|Diagnostics\.Process|Net\.(?!Primitives)))"));

    [Test]
    public void Folders_know_only_whom_they_may()
    {
        Assert.That(Arrows, Is.Not.Empty);
        Assert.That(
            Arrows.Where(arrow => !MayUse(arrow.Namespace, arrow.Known)).Select(arrow => $"{arrow.File} knows {arrow.Known}"),
            Is.Empty);
    }

    [Test]
    public void Features_use_each_other_only_as_declared() => Assert.That(
        from arrow in Arrows
        where IsWithin(arrow.Namespace, "Features") && arrow.Known.Split('.') is ["Features" or "Compatibility", _, ..]
        where !IsWithin(arrow.Known, string.Join('.', arrow.Namespace.Split('.').Take(2))) || arrow.Namespace == "Features"
        where !FeatureMayKnow.Any(rule => IsWithin(arrow.Namespace, rule.Key) && rule.Value.Any(other => IsWithin(arrow.Known, other)))
        select $"{arrow.File} knows {arrow.Known}",
        Is.Empty);

    private static bool MayUse(string user, string known)
    {
        string folder = IsWithin(user, "Demo.Emulators") ? "Demo.Emulators" : user.Split('.')[0];
        return IsWithin(known, folder)
            || MayKnow.GetValueOrDefault(folder, []).Any(
                permitted => permitted.StartsWith("Providers.", StringComparison.Ordinal) ? known == permitted : IsWithin(known, permitted));
    }

    private static IEnumerable<string> Sources(string pattern) => Directory.EnumerateFiles(Root, pattern, SearchOption.AllDirectories)
        .Where(file => !Path.GetRelativePath(Root, file).Split('/').Any(part => part is "bin" or "obj"));

    private static bool IsWithin(string name, string folder) => name == folder || name.StartsWith($"{folder}.", StringComparison.Ordinal);

    [GeneratedRegex(@"^namespace NexaLoak\.Orchestrator\.([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex(@"^using NexaLoak\.Orchestrator\.([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Using();
}
