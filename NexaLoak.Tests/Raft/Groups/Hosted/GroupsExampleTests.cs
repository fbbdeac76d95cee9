using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NUnit.Framework;
using Raft.Core.Groups;
using Raft.Core.Log;
using Raft.Core.Node;
using Raft.Core.StateMachine;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Groups.Hosted;

/// <summary>Runs the example of the manual on three nodes, with gRPC and files.</summary>
internal sealed partial class GroupsExampleTests
{
    [Test]
    public void The_page_shows_this_code()
    {
        string page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "raft", "groups.md"));
        string folder = Path.Combine(Repository.Root, "NexaLoak.Tests/Raft", "Groups", "Hosted");
        string source = File.ReadAllText($"{folder}/GroupsExampleTests.cs") + File.ReadAllText($"{folder}/GroupRecoveryTests.cs");
        string[] blocks = [.. CodeBlock().Matches(page[..page.IndexOf("## Without AddRaft", StringComparison.Ordinal)]).Select(Code)];

        Assert.That(blocks, Has.Length.EqualTo(4));
        Assert.That(blocks.Where(block => !Squeeze(source).Contains(Squeeze(block), StringComparison.Ordinal)), Is.Empty);

        static string Code(Match match) => match.Groups[1].Value;
        static string Squeeze(string text) => string.Concat(text.Where(static each => !char.IsWhiteSpace(each)));
    }

    [Test]
    [Slow]
    public async Task Groups_survive_a_restart_and_a_removal_frees_their_files()
    {
        using var root = new TempDirectory();
        string[] peers = [.. Enumerable.Range(0, 3).Select(static _ => $"http://{LoopbackPort.Reserve()}")];
        await RunAsync(root.Path, peers, async apps => Assert.That(await WriteAndReadAsync(apps[0]), Is.EqualTo(1)));
        await RunAsync(root.Path, peers, async apps =>
        {
            Assert.That(await WriteAndReadAsync(apps[2]), Is.EqualTo(2));
            RaftGroups groups = apps[1].Services.GetRequiredService<RaftGroups>();
            await groups.RemoveAsync("tenant-42");
            await Eventually.Holds(() => Directory.GetDirectories(root.Path).All(HasNoGroup), "all nodes delete the group");
            Assert.That(await WriteAndReadAsync(apps[1]), Is.EqualTo(1));
        });
    }

    private static bool HasNoGroup(string node) => !Directory.Exists($"{node}/groups") || Directory.GetDirectories($"{node}/groups") is [];

    private static async Task<long> WriteAndReadAsync(WebApplication app)
    {
        RaftGroups groups = app.Services.GetRequiredService<RaftGroups>();
        RaftGroup tenant = await groups.CreateAsync("tenant-42");
        await tenant.Client.ProposeAsync(Encoding.UTF8.GetBytes("visit"));
        await tenant.Raft.WhenReadyAsync();
        long visits = tenant.GetStateMachine<VisitCounter>().Count;
        return visits;
    }

    private static async Task RunAsync(string root, string[] peers, Func<WebApplication[], Task> use)
    {
        WebApplication[] apps = [.. Enumerable.Range(1, peers.Length).Select(node => Build(node, Path.Combine(root, $"{node}"), peers))];
        try
        {
            await Task.WhenAll(apps.Select(static app => app.StartAsync()));
            await use(apps);
        }
        finally
        {
            await Task.WhenAll(apps.Select(static app => app.StopAsync()));
            await Task.WhenAll(apps.Select(static app => app.DisposeAsync().AsTask()));
        }
    }

    private static WebApplication Build(int node, string dataDirectory, string[] peers)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Configuration.AddCommandLine([
            "Raft:ClusterId=example",
            $"Raft:NodeId={node}",
            "Raft:Transport:AllowPlaintextOnLoopback=true",
            "Raft:GrowThreadPool=false",
            $"Raft:Groups:Timeout={Eventually.Limit}",
            .. peers.Select(static (peer, i) => $"Raft:Peers:{i + 1}={peer}"),
        ]);

        builder
            .Services.AddRaft(builder.Configuration.GetSection("Raft"))
            .UseFasterGroupStorage(dataDirectory)
            .UseGrpcTransport()
            .UseGroups<VisitCounter>(sessions: true);
        builder.Services.AddHealthChecks().AddRaft().AddRaftGroups();
        WebApplication app = builder.Build();
        return app;
    }

    [GeneratedRegex("```csharp\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    internal sealed class VisitCounter : IStateMachine
    {
        private long _count;

        public long Count => Interlocked.Read(ref _count);

        public ReadOnlyMemory<byte> Apply(in Entry entry) => BitConverter.GetBytes(Interlocked.Increment(ref _count));
    }
}
