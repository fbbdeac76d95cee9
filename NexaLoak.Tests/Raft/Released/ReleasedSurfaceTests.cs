using System.Reflection;
using NexaLoak.Tests.Packaging;
using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>What programs could name in a released version they can still name, and what they had to bring is still enough.</summary>
public sealed class ReleasedSurfaceTests
{
    private static IEnumerable<TestCaseData> Assemblies => ReleasedVersions.All.SelectMany(
        version => Directory.EnumerateFiles(ReleasedVersions.PathOf(version, "Surface")).Order(StringComparer.Ordinal),
        (version, file) => new TestCaseData(version, Path.GetFileNameWithoutExtension(file)));

    [TestCaseSource(nameof(Assemblies))]
    public void Everything_is_still_there(string version, string assembly)
    {
        Dictionary<string, SurfaceType> today = Today(assembly);
        List<string> missing = [];
        foreach ((string name, SurfaceType then) in Then(version, assembly))
        {
            if (!today.TryGetValue(name, out SurfaceType? now))
            {
                missing.Add(name);
                continue;
            }

            missing.AddRange(then.Bases.Except(now.Bases).Select(each => $"{name} : {each}"));
            missing.AddRange(then.Members.Except(now.Members).Select(each => $"{name}: {each}"));
        }

        Assert.That(missing, Is.Empty, $"Programs written for version {version} use this. Add beside it instead of changing it.");
    }

    [TestCaseSource(nameof(Assemblies))]
    public void Nothing_more_is_demanded(string version, string assembly)
    {
        Dictionary<string, SurfaceType> then = Then(version, assembly);
        IEnumerable<string> demanded = Assembly.Load(assembly).GetExportedTypes().SelectMany(
            type => then.TryGetValue(SurfaceType.Parse(PublicSurface.Of(type)).Name, out SurfaceType? known)
                ? PublicSurface.DemandedBy(type).Except(known.Members).Select(member => $"{type.FullName}: {member}")
                : []);
        Assert.That(
            demanded, Is.Empty, $"Programs for version {version} do not have this. Give an interface's new member a body, and a new property a default.");
    }

    private static Dictionary<string, SurfaceType> Then(string version, string assembly)
        => Parse(File.ReadAllText(ReleasedVersions.PathOf(version, Path.Combine("Surface", $"{assembly}.txt"))));

    private static Dictionary<string, SurfaceType> Today(string assembly) => Parse(PublicSurface.Of(Assembly.Load(assembly)));

    private static Dictionary<string, SurfaceType> Parse(string surface)
        => surface.Split("\n\n", StringSplitOptions.RemoveEmptyEntries).Select(SurfaceType.Parse).ToDictionary(type => type.Name);

    /// <summary>A type as <see cref="PublicSurface"/> describes it.</summary>
    private sealed record SurfaceType(string Name, string[] Bases, string[] Members)
    {
        public static SurfaceType Parse(string text)
        {
            string[] lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            string[] head = lines[0].Split(" : ", 2);
            return new SurfaceType(head[0], head.Length > 1 ? head[1].Split(", ") : [], lines[1..]);
        }
    }
}
