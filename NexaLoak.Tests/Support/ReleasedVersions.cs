using System.Text.Json.Nodes;

namespace NexaLoak.Tests.Support;

/// <summary>The versions that people use, and what is kept of them in this folder.</summary>
internal static class ReleasedVersions
{
    public const string Last = "da78977";

    public static string Root => Path.Combine(Repository.Root, "NexaLoak.Tests", "Released");

    public static IEnumerable<string> All => Directory.EnumerateDirectories(Root).Select(folder => Path.GetFileName(folder)).Order(StringComparer.Ordinal);

    /// <summary>The versions that have a file or directory of this name.</summary>
    public static IEnumerable<string> With(string name) => All.Where(version => Path.Exists(PathOf(version, name)));

    public static JsonNode JsonOf(string version, string name) => JsonNode.Parse(File.ReadAllText(PathOf(version, name)))!;

    /// <summary>Path of something that is kept of a version.</summary>
    public static string PathOf(string version, string name) => Path.Combine(Root, version, name);
}
