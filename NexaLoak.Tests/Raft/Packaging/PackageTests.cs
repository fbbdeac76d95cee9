using System.IO.Compression;
using System.Text.Json;
using System.Xml.Linq;
using NexaLoak.Tests.Jepsen;
using NexaLoak.Tests.Samples;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging;

/// <summary>The packages as their users get them.</summary>
[Long]
public sealed class PackageTests
{
    private const string Testing = "Raft.Testing";

    private static readonly string[] Assemblies = ["Raft.Core", "Raft.Storage.Faster", "Raft.Transport.Grpc"];
    private static readonly string[] Packed = [.. Assemblies, Testing];

    private DirectoryInfo _folder = null!;
    private string _feed = null!;
    private Lazy<Task<string>> _tool = null!;

    [OneTimeSetUp]
    public async Task Pack()
    {
        _folder = Directory.CreateTempSubdirectory("packages-");
        _feed = Path.Combine(_folder.FullName, "feed");
        foreach (string assembly in Packed)
        {
            string project = Path.Combine(Repository.Root, assembly == Testing ? "Raft.Jepsen/Testing" : assembly);
            await DotnetCommand.RunAsync(project, "pack", "--no-build", "-c", Repository.Configuration, "-o", _feed);
        }

        _tool = new(InstallToolAsync);
    }

    [OneTimeTearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [TestCaseSource(nameof(Packed))]
    public void A_package_has_all_that_its_users_look_for(string assembly)
    {
        using ZipArchive package = Open(assembly, "nupkg");
        using ZipArchive symbols = Open(assembly, "snupkg");
        XElement nuspec = NuspecOf(package);
        Assert.Multiple(() =>
        {
            Assert.That(
                package.Entries.Select(entry => entry.FullName),
                Is.SupersetOf(new[] { "README.md", $"lib/net11.0/{assembly}.dll", $"lib/net11.0/{assembly}.xml" }));
            Assert.That(symbols.GetEntry($"lib/net11.0/{assembly}.pdb"), Is.Not.Null);
            Assert.That(TextOf(nuspec, "id"), Is.EqualTo($"NexaLoak.{assembly}"));
            Assert.That(TextOf(nuspec, "license"), Is.EqualTo("MIT"));
            Assert.That(TextOf(nuspec, "readme"), Is.EqualTo("README.md"));
            Assert.That(TextOf(nuspec, "description"), Is.Not.Empty);
            Assert.That(TextOf(nuspec, "tags"), Does.Contain("raft"));
        });
    }

    /// <summary>What tests and builds need stays at home, and so does what only comes with another package.</summary>
    [TestCase("Raft.Core")]
    [TestCase("Raft.Storage.Faster", "Microsoft.FASTER.Core", "NexaLoak.Raft.Core")]
    [TestCase("Raft.Transport.Grpc", "Google.Protobuf", "Grpc.AspNetCore.Server.ClientFactory", "Grpc.Net.Client", "NexaLoak.Raft.Core")]
    [TestCase(Testing, "NexaLoak.Raft.Core")]
    public void A_package_depends_on_what_it_uses_and_nothing_else(string assembly, params string[] dependencies)
    {
        using ZipArchive package = Open(assembly, "nupkg");
        IEnumerable<XElement> named = NuspecOf(package).Descendants().Where(each => each.Name.LocalName == "dependency");
        Assert.That(named.Select(each => each.Attribute("id")!.Value), Is.EquivalentTo(dependencies));
    }

    [Test]
    public async Task Packages_in_their_usual_folder_are_none_of_gits_business()
        => await GitAsync(Repository.Root, "check-ignore", "--quiet", Path.Combine("packages", $"NexaLoak.Raft.Core.{Version}.nupkg"));

    [Test]
    public void The_transport_brings_the_protocol_for_other_languages()
    {
        using ZipArchive package = Open("Raft.Transport.Grpc", "nupkg");
        Assert.That(package.GetEntry("protos/raft.proto"), Is.Not.Null);
    }

    /// <summary>The sample needs no source of ours: the packages from a folder are enough.</summary>
    [Test]
    public async Task An_empty_project_with_the_packages_runs_the_job_queue()
        => await JobQueueScenario.RunAsync(await BuildAsync("queue", Path.Combine(Repository.Root, "docs", "samples", "JobQueue"), Measuring));

    [Test]
    public async Task An_empty_project_with_the_testing_package_runs_the_manual_and_finds_planted_bugs()
    {
        DirectoryInfo sources = _folder.CreateSubdirectory("simulation-sources");
        SimulationScenario.WriteSources(sources.FullName);
        string reference = $"""<PackageReference Include="NexaLoak.{Testing}" Version="[{Version}]" />""";
        string project = _folder.CreateSubdirectory("simulation").FullName;
        await SimulationScenario.RunAsync(await BuildInAsync(project, sources.FullName, reference));
    }

    [Test]
    public async Task The_manuals_worker_runs_its_leader_work()
    {
        string page = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs", "raft", "README.md"));
        string sources = _folder.CreateSubdirectory("worker-sources").FullName;
        string example = page.Split("## Leader election only")[1].Split("```csharp")[1].Split("```")[0];
        await File.WriteAllTextAsync(Path.Combine(sources, "Program.cs"), example);
        string program = await BuildAsync("worker", sources);
        using var node = new SampleProcess(program, 1, [LoopbackPort.Reserve()], LoopbackPort.Reserve(), sources);
        await Eventually.Holds(() => node.Output.Contains("Leading in term", StringComparison.Ordinal), "the work runs");
    }

    [TestCase("webapi", "weatherforecast")]
    [TestCase("mvc", "Home/Privacy")]
    [TestCase("grpc", "")]
    [TestCase("worker", null)]
    public async Task A_template_of_the_SDK_forms_a_cluster_and_keeps_its_own_page(string template, string? page)
    {
        var scenario = new TemplateScenario(_folder.CreateSubdirectory($"template-{template}"));
        await scenario.BuildAsync(template, Feeds(withConfiguredSources: true), Assemblies.Select(name => $"NexaLoak.{name}"), Version);
        await scenario.RunAsync(page, usesHttp2: template == "grpc");
    }

    [Test]
    public async Task Three_processes_are_updated_rolled_back_and_updated_again_under_load()
    {
        const string withoutReflection = "-p:JsonSerializerIsReflectionEnabledByDefault=false";
        string sources = Path.Combine(Repository.Root, "NexaLoak.Tests", "Raft", "Packaging", "Counter");
        using var scenario = new RollingUpdateScenario(_folder.CreateSubdirectory("counter-data"));
        await scenario.RunAsync(
            await BuildAsync("counter-1", sources, "", withoutReflection),
            await BuildAsync("counter-2", sources, "", withoutReflection, "-p:DefineConstants=V2"));
    }

    /// <summary>The first program survives garbage collections during lookups, and the second restores nested tables.</summary>
    [TestCase("NativeLookups", "0 wrong")]
    [TestCase("NativeTables", "20000 items, 1 copy, same checksum")]
    [Platform("Linux")]
    public async Task A_native_program_runs(string name, string output)
    {
        Prerequisites.Program("gcc");
        string project = _folder.CreateSubdirectory(name).FullName;
        string sources = Path.Combine(Repository.Root, "NexaLoak.Tests", "Raft", "Packaging", name);
        await BuildInAsync(project, sources, $"""<PackageReference Include="NexaLoak.Raft.Storage.Faster" Version="[{Version}]" />""");
        await File.WriteAllTextAsync(Path.Combine(project, "nuget.config"), Feeds(withConfiguredSources: true));

        await DotnetCommand.RunAsync(project, "publish", "--use-current-runtime", "-p:PublishAot=true", "-o", "native");

        Assert.That((await ProgramRun.CheckAsync(Path.Combine(project, "native", "Program"))).Trim(), Is.EqualTo(output));
    }

    [Test]
    [Nightly]
    [Platform("Linux")]
    public async Task A_native_program_serves_its_status_and_the_admin_routes()
    {
        Prerequisites.Program("gcc");
        await BuildAsync("native-admin", Path.Combine(Repository.Root, "NexaLoak.Tests", "Raft", "Packaging", "NativeAdmin"));
        string project = Path.Combine(_folder.FullName, "native-admin");
        await File.WriteAllTextAsync(Path.Combine(project, "nuget.config"), Feeds(withConfiguredSources: true));
        await DotnetCommand.RunAsync(project, "publish", "--use-current-runtime", "-p:PublishAot=true", "-o", "native");

        string output = await ProgramRun.CheckAsync(
            Path.Combine(project, "native", "Program"),
            $"{LoopbackPort.Reserve()}", $"{LoopbackPort.Reserve()}", Path.Combine(project, "data"));

        Assert.That(output, Does.StartWith("""{"id":1,"role":"leader","""));
        Assert.That(output, Does.Contain("\"role\": \"leader\"").And.Contain("\"isLeader\": true"));

        // Its options are set in code, and it does not pass its arguments on.
        string inspection = await ProgramRun.CheckAsync(
            "env", "Raft__Inspect=true", Path.Combine(project, "native", "Program"),
            $"{LoopbackPort.Reserve()}", $"{LoopbackPort.Reserve()}", Path.Combine(project, "data"));
        Assert.That(inspection, Does.StartWith("Node 1 of the cluster native").And.Contain("--Raft:Recover=1/"));
    }

    [Test]
    [NonParallelizable]
    public async Task The_tool_finds_the_guides_bug_and_shows_its_timeline()
    {
        (JsonElement result, string output) = await RunGuideAsync(
            FaultTestingGuide.Bug.SeatAfterTheLast, exitCode: 1, FaultTestingGuide.Requests);
        Assert.That(
            result.GetProperty("problems")[0].GetString(),
            Does.StartWith("A rule is broken: A seat is sold twice.").And.Match("""after command .*"Cancel":false} at log index \d+"""));
        string timeline = await File.ReadAllTextAsync(Path.Combine(output, "timeline.txt"));
        Assert.That(timeline, Does.StartWith("Timeline of log index").And.Match(@"asks node \d: POST /shows/").And.Contain("has found it"));
    }

    [Test]
    [NonParallelizable]
    public async Task The_tool_reports_an_exception_in_Apply_and_counts_the_server_errors()
    {
        (JsonElement result, _) = await RunGuideAsync(FaultTestingGuide.Bug.CancellationThrows, exitCode: 1, FaultTestingGuide.Requests);
        Assert.That(
            result.GetProperty("problems")[0].GetString(),
            Does.StartWith("Apply threw InvalidOperationException").And.Contain("at BoxOffice.Apply").And.Contain("AllowsException"));
        Assert.That(result.GetProperty("server_errors").GetInt32(), Is.Positive);
        Assert.That(result.GetProperty("first_server_error").GetString(), Does.Match("^DELETE /shows/.* -> status 500"));
    }

    [Test]
    [NonParallelizable]
    public async Task The_guides_service_passes_with_its_own_requests()
    {
        (JsonElement result, _) = await RunGuideAsync(
            FaultTestingGuide.Bug.None, exitCode: 0, [.. FaultTestingGuide.Requests, "--nemesis", "kill,pause", "--time", "10s"]);
        Assert.That((result.GetProperty("has_rules").GetBoolean(), result.GetProperty("server_errors").GetInt32()), Is.EqualTo((true, 0)));
    }

    [Test]
    [Nightly]
    [NonParallelizable]
    public async Task The_default_run_finds_a_race_in_an_endpoint()
    {
        (JsonElement result, _) = await RunGuideAsync(FaultTestingGuide.Bug.SeatChosenByEndpoint, exitCode: 1, FaultTestingGuide.Requests);
        Assert.That(result.GetProperty("problems")[0].GetString(), Does.StartWith("A rule is broken: A seat is sold twice."));
    }

    /// <summary>On loopback, as without root. A follower's missing replies show that the links can be cut there.</summary>
    [Test]
    [NonParallelizable]
    public async Task The_tool_finds_a_stale_read_and_shows_its_timeline()
    {
        (JsonElement result, string output) = await RunGuideAsync(
            FaultTestingGuide.Bug.ReadWithoutBarrier, exitCode: 1, "--network", "loopback", "--nemesis", "reply", "--time", "15s");
        Assert.That(result.GetProperty("problems")[0].GetString(), Does.StartWith("stale-read on list-"));
        string timeline = await File.ReadAllTextAsync(Path.Combine(output, "timeline.txt"));
        Assert.That(timeline, Does.StartWith("Timeline of stale-read").And.Contain(" asks node "));
        Assert.That(result.GetProperty("operations").GetProperty("unknown").GetInt32(), Is.Positive, result.ToString());
    }

    [Test]
    [Nightly]
    [NonParallelizable]
    public async Task The_guides_service_passes_under_kills_partitions_pauses_power_cuts_and_member_changes()
    {
        PowerCuttableDisks.Require();
        Assert.That(FaultTestingGuide.AddedLines, Is.AtMost(20));
        (JsonElement result, _) = await RunGuideAsync(
            FaultTestingGuide.Bug.None, exitCode: 0, "--nemesis", "kill,partition,pause,powercut,member", "--time", "2m");
        Assert.That(result.GetProperty("strikes").EnumerateObject().Count(fault => fault.Value.GetInt32() > 0), Is.EqualTo(5));
    }

    [Test]
    [Nightly]
    public async Task A_workload_that_the_service_lacks_ends_the_run_at_once()
    {
        (JsonElement result, _) = await RunGuideAsync(FaultTestingGuide.Bug.None, exitCode: 2, "--workload", "bank", "--time", "1h");
        Assert.That(result.GetProperty("problems")[0].GetString(), Does.Contain("status 400. Implement that operation"));
    }

    [TestCase(nameof(FaultTestingGuide.Bug.AnswerBeforeCommit), "lost-append|stale-read|reordered")]
    [TestCase(nameof(FaultTestingGuide.Bug.RetryWithoutSession), "duplicate")]
    [Nightly]
    [NonParallelizable]
    public async Task The_default_run_finds_a_faulty_service(string bug, string anomaly)
    {
        (JsonElement result, _) = await RunGuideAsync(Enum.Parse<FaultTestingGuide.Bug>(bug), exitCode: 1);
        Assert.That(result.GetProperty("problems")[0].GetString(), Does.Match($"^({anomaly}) on list-"));
    }

    /// <summary>Nor does it need packages: the repository may lie in another one.</summary>
    [Test]
    [Nightly]
    public async Task A_project_with_the_repository_as_a_submodule_runs_the_job_queue()
    {
        string project = _folder.CreateSubdirectory("submodule").FullName;
        await GitAsync(project, "init", "--quiet");
        await GitAsync(project, "-c", "protocol.file.allow=always", "submodule", "--quiet", "add", new Uri(Repository.Root).AbsoluteUri, "raft");
        string references = string.Concat(Assemblies.Select(assembly => $"""<ProjectReference Include="raft/{assembly}/{assembly}.csproj" />"""));
        string sources = Path.Combine(project, "raft", "docs", "samples", "JobQueue");
        await JobQueueScenario.RunAsync(await BuildInAsync(project, sources, $"{references}{Measuring}", "-p:RunAnalyzers=false"));
    }

    [TestCaseSource(typeof(ReleasedVersions), nameof(ReleasedVersions.All))]
    public async Task The_sample_of_a_released_version_runs_with_the_packages(string version)
        => await KeyValueScenario.RunAsync(await BuildAsync($"sample-{version}", ReleasedVersions.PathOf(version, "KeyValue")));

    // A stored program expects its first leader to stay, but its election timeout of 200 ms is shorter than JIT compilation on a loaded
    // machine. In the copy that is built, only the first node stands for election, and it never steps down.
    [NonParallelizable]
    [TestCaseSource(typeof(ReleasedVersions), nameof(ReleasedVersions.With), new object[] { "Programs" })]
    public async Task Programs_for_a_released_version_run_with_the_packages(string version)
    {
        const string neverHandsOver = "MaxWriteStallTicks = int.MaxValue, MaxApplyStallTicks = int.MaxValue, MaxSlowDiskTicks = 0,";
        DirectoryInfo sources = _folder.CreateSubdirectory($"sources-{version}");
        foreach (FileInfo source in new DirectoryInfo(ReleasedVersions.PathOf(version, "Programs")).GetFiles("*.cs"))
        {
            string text = (await File.ReadAllTextAsync(source.FullName))
                .Replace("ElectionTicks = 10,", "ElectionTicks = 10, Priority = i == 0 ? 100 : 0, CheckQuorum = false,", StringComparison.Ordinal)
                .Replace("Configuration = members,", $"Configuration = members, {neverHandsOver}", StringComparison.Ordinal);
            await File.WriteAllTextAsync(Path.Combine(sources.FullName, source.Name), text);
        }

        string program = await BuildAsync($"programs-{version}", sources.FullName);
        await DotnetCommand.RunAsync(_folder.FullName, "exec", program, _folder.CreateSubdirectory($"data-{version}").FullName);
    }

    /// <summary>What the job queue needs to tell its figures.</summary>
    private static string Measuring => string.Concat(XElement.Load(Path.Combine(Repository.Root, "Directory.Packages.props")).Descendants("PackageVersion")
        .Select(each => (Id: each.Attribute("Include")!.Value, Version: each.Attribute("Version")!.Value))
        .Where(each => each.Id.StartsWith("OpenTelemetry.", StringComparison.Ordinal))
        .Select(each => $"""<PackageReference Include="{each.Id}" Version="{each.Version}" />"""));

    private async Task<string> InstallToolAsync()
    {
        string project = Path.Combine(Repository.Root, "Raft.Jepsen");
        await DotnetCommand.RunAsync(project, "pack", "--no-build", "-c", Repository.Configuration, "-o", _feed);
        await DotnetCommand.RunAsync(
            _folder.FullName, "tool", "install", "NexaLoak.Raft.Jepsen", "--tool-path", "tools", "--source", _feed);
        return Path.Combine(_folder.FullName, "tools", "raft-jepsen");
    }

    /// <returns>The result of the run, and its directory.</returns>
    private async Task<(JsonElement Result, string Output)> RunGuideAsync(FaultTestingGuide.Bug bug, int exitCode, params string[] options)
    {
        string name = $"guide-{Guid.NewGuid():N}";
        string sources = _folder.CreateSubdirectory($"{name}-sources").FullName, output = Path.Combine(sources, "run");
        new FaultTestingGuide(bug).WriteSources(sources);
        string program = await BuildAsync(name, sources);
        return (await FaultTestingGuide.RunAsync(await _tool.Value, output, exitCode, [.. options, "--", "dotnet", program]), output);
    }

    private static Task<string> GitAsync(string folder, params string[] arguments) => ProgramRun.CheckAsync(["git", "-C", folder, .. arguments]);

    /// <summary>Builds sources as their author would, who has nothing but the packages.</summary>
    /// <returns>Path of the program.</returns>
    private Task<string> BuildAsync(string name, string sources, string more = "", params string[] options)
    {
        string references = string.Concat(Assemblies.Select(assembly => $"""<PackageReference Include="NexaLoak.{assembly}" Version="[{Version}]" />"""));
        return BuildInAsync(_folder.CreateSubdirectory(name).FullName, sources, references + more, options);
    }

    private async Task<string> BuildInAsync(string project, string sources, string references, params string[] options)
    {
        foreach (string source in Directory.EnumerateFiles(sources, "*.cs"))
        {
            File.Copy(source, Path.Combine(project, Path.GetFileName(source)));
        }

        File.WriteAllText(Path.Combine(project, "Program.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework><Nullable>enable</Nullable><ImplicitUsings>enable</ImplicitUsings>
                <DefaultItemExcludes>$(DefaultItemExcludes);raft/**</DefaultItemExcludes>
              </PropertyGroup>
              <ItemGroup>
                {references}
                <!-- A dependency that Microsoft.FASTER.Core names and never uses; not every feed has it. -->
                <PrunePackageReference Include="System.Interactive.Async" Version="999.0.0" />
              </ItemGroup>
            </Project>
            """);
        // A user's own queries of events must mean .NET's, whatever else the packages bring.
        File.WriteAllText(Path.Combine(project, "Elections.cs"), """
            using Raft.Core.Node;
            using Raft.Core.Node.Events;

            internal static class Elections
            {
                public static IAsyncEnumerable<ulong> Of(IRaft raft) => raft.WatchAsync().Where(told => told is LeaderChanged).Select(_ => raft.Status.Term);
            }
            """);
        File.WriteAllText(Path.Combine(project, "nuget.config"), Feeds());
        await DotnetCommand.RunAsync(project, ["build", "-c", "Release", "-o", "out", .. options]);
        return Path.Combine(project, "out", "Program.dll");
    }

    /// <summary>Our packages come from the folder, those of others from what this machine has got already.</summary>
    private string Feeds(bool withConfiguredSources = false)
    {
        string others = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");
        return $"""
            <configuration>
              <config><add key="globalPackagesFolder" value="{Path.Combine(_folder.FullName, "installed")}" /></config>
              <packageSources>{(withConfiguredSources ? "" : "<clear />")}<add key="folder" value="{_feed}" /></packageSources>
              <fallbackPackageFolders><clear /><add key="machine" value="{others}" /></fallbackPackageFolders>
            </configuration>
            """;
    }

    private static string Version => typeof(Raft.Core.Consensus.RaftCore).Assembly.GetName().Version!.ToString(fieldCount: 3);

    private ZipArchive Open(string assembly, string kind) => ZipFile.OpenRead(Path.Combine(_feed, $"NexaLoak.{assembly}.{Version}.{kind}"));

    private static XElement NuspecOf(ZipArchive package)
    {
        using Stream nuspec = package.Entries.Single(entry => entry.FullName.EndsWith(".nuspec", StringComparison.Ordinal)).Open();
        return XElement.Load(nuspec);
    }

    private static string? TextOf(XElement nuspec, string name) => nuspec.Descendants().FirstOrDefault(each => each.Name.LocalName == name)?.Value;
}
