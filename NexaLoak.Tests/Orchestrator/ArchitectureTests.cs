using System.Text.RegularExpressions;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Which folder of <c>NexaLoak.Orchestrator</c> may know which: <c>docs/orchestrator.md</c> says why.</summary>
public sealed partial class ArchitectureTests
{
    private const string Root = "NexaLoak.Orchestrator";

    // Whoever is not named knows nobody. A folder always knows what is in it, and the few files beside the folders.
    private static readonly Dictionary<string, string[]> MayKnow = new()
    {
        ["Commands"] = ["Api", "Configuration", "Demo", "Doctor", "Emulators", "Features", "Fleet", "Hosting", "Probe", "Processes", "Providers", "Sealing"],
        ["Hosting"] = ["Api", "Configuration", "Dashboard", "Features", "Fleet", "Providers", "Sealing"],
        ["Emulators"] = ["Providers"],
        ["Demo"] = ["Api", "Configuration", "Emulators", "Features", "Processes", "Providers"],
        ["Doctor"] = ["Api", "Configuration", "Features", "Hosting", "Processes", "Providers"],
        ["Probe"] = ["Configuration", "Features.Page", "Fleet"],
        ["Dashboard"] = ["Api"],
        ["Features"] = ["Api", "Configuration", "Fleet", "Processes", "Providers.Certificates", "Providers.Chats", "Providers.Clouds", "Providers.Dns", "Providers.Reach", "Providers.Shell", "Sealing"],
        ["Api"] = ["Fleet"],
        ["Providers"] = ["Configuration", "Fleet"],
        ["Sealing"] = ["Configuration"],
        ["Configuration"] = ["Fleet"],
    };

    private static IEnumerable<(string File, string Folder, string Known)> Arrows =>
        from file in Directory.EnumerateFiles(Path.Combine(Repository.Root, Root), "*.cs", SearchOption.AllDirectories)
        let path = Path.GetRelativePath(Path.Combine(Repository.Root, Root), file)
        where !path.StartsWith("obj/", StringComparison.Ordinal) && !path.StartsWith("bin/", StringComparison.Ordinal) && path.Contains('/', StringComparison.Ordinal)
        from Match known in Using().Matches(File.ReadAllText(file))
        where known.Groups[1].Value is not "Protos"
        select (path, path[..path.IndexOf('/', StringComparison.Ordinal)], known.Groups[1].Value);

    [Test]
    public void Folders_know_only_whom_they_may()
    {
        Assert.That(Arrows, Is.Not.Empty);
        Assert.That(
            Arrows.Where(arrow => !IsWithin(arrow.Known, arrow.Folder)
                && !MayKnow.GetValueOrDefault(arrow.Folder, []).Any(permitted => permitted.StartsWith("Providers.", StringComparison.Ordinal) ? arrow.Known == permitted : IsWithin(arrow.Known, permitted)))
                .Select(arrow => $"{arrow.File} knows {arrow.Known}"),
            Is.Empty);
    }

    [Test]
    public void Features_meet_in_the_fleet_and_not_each_other() => Assert.That(
        Arrows.Where(arrow => arrow.Folder == "Features" && arrow.Known.StartsWith("Features.", StringComparison.Ordinal)
                && arrow.File.Split('/')[1] != arrow.Known.Split('.')[1])
            .Select(arrow => $"{arrow.File} knows {arrow.Known}"),
        Is.Empty);

    private static bool IsWithin(string name, string folder) => name == folder || name.StartsWith($"{folder}.", StringComparison.Ordinal);

    [GeneratedRegex(@"^using NexaLoak\.Orchestrator\.([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Using();
}
