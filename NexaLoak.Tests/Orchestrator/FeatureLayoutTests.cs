using System.Reflection;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Hosting;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Every feature has a module, and the same name in the state, the node, the tests and the docs.</summary>
public sealed partial class FeatureLayoutTests
{
    private const string Root = "NexaLoak.Orchestrator";

    // Tests of the runtime and of the other projects.
    private static readonly string[] OtherTestFolders =
    [
        "Api",
        "Commands",
        "Compatibility",
        "Contracts",
        "Controllers",
        "Dashboard",
        "Demo",
        "Doctor",
        "Fuzzing",
        "Phones",
        "Providers",
        "Remote",
        "Sealing",
        "State",
        "Up",
        "Xray",
    ];

    private static IEnumerable<string> Features =>
        Folders($"{Root}/Node/Features").Concat(Folders($"{Root}/Node/Vpn/Features")).Except(["Compatibility"]);

    [Test]
    public void Every_feature_has_a_module_in_the_list()
    {
        string[] expected = [.. Features.Append("Compatibility").Select(name => $"{Root}.Hosting.Modules.{name}Module")];
        Assert.That(FeatureModules.All.Select(module => module.GetType().FullName), Is.EquivalentTo(expected));
        Assert.That(ImplementationsOf<IFeatureModule>(), Is.EquivalentTo(expected));
    }

    [Test]
    public void Every_state_folder_is_a_feature_and_has_a_part_in_the_list()
    {
        Assert.That(Folders($"{Root}/State"), Is.SubsetOf(Features));
        string[] expected = [.. Folders($"{Root}/State").Select(name => $"{Root}.Fleet.{name}.{name}StatePart")];
        Assert.That(StateParts.All.Select(part => part.GetType().FullName), Is.EquivalentTo(expected));
        Assert.That(ImplementationsOf<IStatePart>(), Is.EquivalentTo(expected));
    }

    [Test]
    public void Every_feature_has_a_test_folder() =>
        Assert.That(Folders("NexaLoak.Tests/Orchestrator").Except(OtherTestFolders), Is.EquivalentTo(Features));

    [Test]
    public void Every_feature_has_a_test_in_the_default_run()
    {
        IEnumerable<string?> tested =
            from fixture in typeof(FeatureLayoutTests).Assembly.GetTypes()
            where IsDefault(fixture) && fixture.GetMethods().Any(method => method.IsDefined(typeof(TestAttribute)) && IsDefault(method))
            select fixture.Namespace!.Split('.').ElementAtOrDefault(3);
        Assert.That(Features, Is.SubsetOf(tested));

        static bool IsDefault(MemberInfo test) => test.GetCustomAttributes<CategoryAttribute>().All(level => level is SlowAttribute);
    }

    [Test]
    public void The_developer_page_lists_every_feature_with_its_guide()
    {
        string page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "development/orchestrator.md"));
        string section = page.Split("\n## ").Single(text => text.StartsWith("Features\n", StringComparison.Ordinal));
        Assert.That(FeatureRow().Matches(section).Select(row => row.Groups[1].Value), Is.EquivalentTo(Features));
    }

    private static IEnumerable<string?> ImplementationsOf<T>() =>
        typeof(T).Assembly.GetTypes().Where(type => type.IsClass && type.IsAssignableTo(typeof(T))).Select(type => type.FullName);

    private static IEnumerable<string> Folders(string path) =>
        new DirectoryInfo(Path.Combine(Repository.Root, path)).GetDirectories().Select(folder => folder.Name).Except(["bin", "obj"]);

    [GeneratedRegex(@"^\| `(\w+)` \|.*\]\(.+\) \|$", RegexOptions.Multiline)]
    private static partial Regex FeatureRow();
}
