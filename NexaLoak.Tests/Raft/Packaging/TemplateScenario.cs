using System.Net;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using NexaLoak.Tests.Samples;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging;

/// <summary>Adds Raft to a project from <c>dotnet new</c>, changes nothing else, and runs it as a cluster of three.</summary>
internal sealed partial class TemplateScenario(DirectoryInfo project)
{
    private const string Usings = """
        using Raft.Core.Node;
        using Raft.Core.Node.Leading;
        using Raft.Storage.Faster;
        using Raft.Transport.Grpc.Hosting;

        """;

    private const string Registration = """

        builder.Services.AddRaft(builder.Configuration.GetSection("Raft")).UseGrpcTransport().UseFasterStorage("raft");
        builder.Services.AddLeaderWork<Job>();
        """;

    private const string Work = """

        sealed class Job(IRaft raft) : LeaderWork(raft)
        {
            protected override Task LeadAsync(ulong term, CancellationToken lost) => Console.Out.WriteLineAsync("The job runs.");
        }
        """;

    public async Task BuildAsync(string template, string nugetConfig, IEnumerable<string> packages, string version)
    {
        await DotnetCommand.RunAsync(project.FullName, "new", template, "-n", "App", "-o", ".", "--no-restore", "--no-update-check");
        await File.WriteAllTextAsync(PathOf("nuget.config"), nugetConfig);

        var xml = XElement.Load(PathOf("App.csproj"));
        xml.Add(new XElement("ItemGroup", packages.Select(Reference)));
        xml.Save(PathOf("App.csproj"));

        string program = await File.ReadAllTextAsync(PathOf("Program.cs"));
        await File.WriteAllTextAsync(PathOf("Program.cs"), Usings + BuilderStatement().Replace(program, "$0" + Registration) + Work);
        await DotnetCommand.RunAsync(project.FullName, "build", "-c", "Release", "-o", "out");

        XElement Reference(string name) => new("PackageReference", new XAttribute("Include", name), new XAttribute("Version", version));
    }

    /// <summary>Stops the first leader. Its successor needs the votes of both other nodes.</summary>
    /// <param name="page">A page of the template, if it has a server.</param>
    /// <param name="usesHttp2">Whether the template's server accepts only HTTP/2.</param>
    public async Task RunAsync(string? page, bool usesHttp2)
    {
        string[] settings =
        [
            $"--contentRoot={project.FullName}",
            .. Enumerable.Range(1, 3).Select(static node => $"--Raft:Peers:{node}=http://{LoopbackPort.Reserve()}"),
        ];
        using SampleProcess first = Start(1, settings),
            second = Start(2, settings),
            third = Start(3, settings);
        SampleProcess[] nodes = [first, second, third];
        await Eventually.Holds(() => nodes.All(static node => HasPrinted(node, "Application started")), "all nodes have started");
        await Eventually.Holds(() => nodes.Any(HasLed), "a leader runs the job");

        SampleProcess leader = nodes.First(HasLed);
        if (page is not null)
        {
            using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });
            http.DefaultRequestVersion = usesHttp2 ? HttpVersion.Version20 : HttpVersion.Version11;
            http.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
            using HttpResponseMessage response = await http.GetAsync(new Uri(leader.ApiAddress, page));
            Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.OK));
        }

        Assert.That(await leader.StopAsync(), Is.Zero);
        await Eventually.Holds(() => nodes.Except([leader]).Any(HasLed), "another leader runs the job");

        static bool HasLed(SampleProcess node) => HasPrinted(node, "The job runs.");
    }

    private static bool HasPrinted(SampleProcess node, string line) => node.Output.Contains(line, StringComparison.Ordinal);

    [GeneratedRegex("var builder = .*;")]
    private static partial Regex BuilderStatement();

    private SampleProcess Start(int node, string[] settings) =>
        new(PathOf("out/App.dll"), node, settings, LoopbackPort.Reserve(), project.CreateSubdirectory($"data-{node}").FullName, []);

    private string PathOf(string name) => Path.Combine(project.FullName, name);
}
