using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using NexaLoak.Tests.Node;
using NUnit.Framework;
using Raft.Core.Node;
using Raft.Storage.Faster;
using Raft.Transport.Grpc;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Transport;

/// <summary>An application's own settings beside those of its node, as people write them.</summary>
[TestFixture]
[Parallelizable(ParallelScope.All)]
public sealed class HostedSettingsTests
{
    [TestCase("Raft:TickIntervall", "00:00:01", "Raft:TickIntervall is not a Raft setting. Did you mean Raft:TickInterval?")]
    [TestCase("Raft:ElectionTicks", "20", "Did you mean Raft:Consensus:ElectionTicks?")]
    [TestCase("Raft:Consensus:ElectionTick", "20", "Did you mean Raft:Consensus:ElectionTicks?")]
    [TestCase("Raft:Peer:1", "https://127.0.0.1:7001", "Did you mean Raft:Peers?")]
    [TestCase("Raft:Colour", "blue", "Raft:Colour is not a Raft setting. Raft has ClusterId, NodeId,")]
    [TestCase("Raft:TickInterval", "100", "Raft:TickInterval '100' is not a duration: write hours, minutes and seconds, such as 00:00:00.1")]
    [TestCase("Raft:TickInterval", "100ms", "Raft:TickInterval '100ms' is not a duration")]
    [TestCase("Raft:TickInterval", "01:00:00", "Raft:TickInterval must be greater than zero, such as 00:00:00.1, and at most a minute")]
    [TestCase("Raft:Transport:ConnectTimeout", "2", "Raft:Transport:ConnectTimeout '2' is not a duration")]
    [TestCase("Raft:NodeId", "one", "Raft:NodeId 'one' can't be read: write a whole number of 0 to 18446744073709551615.")]
    [TestCase("Raft:MailboxCapacity", "99999999999", "write a whole number of -2147483648 to 2147483647.")]
    [TestCase("Raft:Join", "yes", "Raft:Join 'yes' can't be read: write true or false.")]
    [TestCase("Raft:Restore", "nowhere.backup", "Raft:Restore 'nowhere.backup' does not exist")]
    public void A_key_or_value_that_means_nothing_is_refused_with_what_was_meant(string key, string value, string message)
    {
        var settings = new Dictionary<string, string?>(Plaintext(LoopbackPort.Reserve())) { [key] = value };
        IConfigurationRoot configuration = new ConfigurationBuilder().AddInMemoryCollection(settings).Build();
        var services = new ServiceCollection();
        services.AddRaft(configuration.GetSection("Raft"));
        using ServiceProvider provider = services.BuildServiceProvider();
        Assert.That(
            () => provider.GetRequiredService<IOptions<RaftHostOptions>>().Value, Throws.TypeOf<OptionsValidationException>().With.Message.Contains(message));
    }

    /// <summary>Each way in which ASP.NET Core takes an address, beside one for other nodes: it is open, nothing else is, and nobody is warned.</summary>
    [TestCase("urls")]
    [TestCase("section")]
    [TestCase("section above urls")]
    [TestCase("code")]
    [TestCase("ports")]
    public async Task The_applications_own_addresses_stay_as_they_are(string way)
    {
        using var folder = new TemporaryFolder();
        IPEndPoint own = LoopbackPort.Reserve();
        using var holder = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        if (way == "ports")
        {
            // This port must be free on all addresses. A socket that does not listen keeps it, and still lets the server bind it.
            holder.Bind(new IPEndPoint(IPAddress.Any, 0));
            own.Port = ((IPEndPoint)holder.LocalEndPoint!).Port;
        }

        IPEndPoint other = LoopbackPort.Reserve();
        using var log = new LogSink();
        await using WebApplication app = Build(
            folder,
            log,
            way switch
            {
                "urls" => new() { ["urls"] = $"http://{own}" },
                "section" => new() { ["Kestrel:Endpoints:Own:Url"] = $"http://{own}" },
                "section above urls" => new() { ["Kestrel:Endpoints:Own:Url"] = $"http://{own}", ["urls"] = $"http://{other}" },
                "ports" => new() { ["http_ports"] = $"{own.Port}" },
                _ => [],
            });
        if (way == "code")
        {
            app.Urls.Add($"http://{own}");
        }

        await app.StartAsync();
        using var client = new HttpClient();
        Assert.That(await client.GetStringAsync(new Uri($"http://{own}/")), Is.EqualTo("here"));
        await Assert.ThatAsync(() => client.GetStringAsync(new Uri($"http://{other}/")), Throws.TypeOf<HttpRequestException>());
        Assert.That(log.Warnings.Concat(log.Failures), way == "section above urls" ? Has.Some.Contains("Overriding address") : Is.Empty);
    }

    [Test]
    public async Task The_portable_disk_is_selected_by_configuration()
    {
        using var folder = new TemporaryFolder();
        using var log = new LogSink();
        await using WebApplication app = Build(
            folder, log, new() { ["urls"] = $"http://{LoopbackPort.Reserve()}", ["Raft:PortableDisk"] = "true" });
        await app.StartAsync();
        IRaft raft = app.Services.GetRequiredService<IRaft>();
        await raft.WhenReadyAsync().WaitAsync(Eventually.Limit);
        await raft.ForwardAsync("a"u8.ToArray());
        Assert.That(log.Warnings, Has.One.Contains("portable disk layer"));
    }

    [Test]
    public async Task Leases_need_no_second_length_of_a_tick()
    {
        using var folder = new TemporaryFolder();
        using var log = new LogSink();
        await using WebApplication app = Build(folder, log, new() { ["urls"] = $"http://{LoopbackPort.Reserve()}", ["Raft:Consensus:LeaseReads"] = "true" });
        await app.StartAsync();
        IRaft raft = app.Services.GetRequiredService<IRaft>();
        await raft.WhenReadyAsync().WaitAsync(Eventually.Limit);
        await raft.ReadBarrierAsync(ReadConsistency.Leader);
        Assert.That(log.Failures, Is.Empty);
    }

    [Test]
    public async Task Members_know_what_others_advertise_and_the_state_of_one_begins_another_cluster()
    {
        using var folder = new TemporaryFolder();
        using var log = new LogSink();
        string backup = folder.File("cluster.backup");
        await using (WebApplication app = Build(folder, log, new() { ["urls"] = $"http://{LoopbackPort.Reserve()}", ["Raft:Transport:Advertise"] = "https://a.example/ä" }))
        {
            await app.StartAsync();
            await app.Services.GetRequiredService<IRaft>().WhenReadyAsync().WaitAsync(Eventually.Limit);
            await app.Services.GetRequiredService<IRaft>().ForwardAsync("a"u8.ToArray());
            Assert.That(app.Services.GetRequiredService<GrpcRaftTransport>().AdvertisedBy(new(1)), Is.EqualTo("https://a.example/ä"));
            await using FileStream file = File.Create(backup);
            await app.Services.GetRequiredService<RaftNode>().BackupAsync(file);
        }

        for (int start = 0; start < 2; start++)
        {
            await using WebApplication restored = Build(
                folder, log, new() { ["urls"] = $"http://{LoopbackPort.Reserve()}", ["Raft:Restore"] = backup, ["Data"] = folder.File("restored") });
            await restored.StartAsync();
            await restored.Services.GetRequiredService<IRaft>().WhenReadyAsync().WaitAsync(Eventually.Limit);
            await restored.Services.GetRequiredService<IRaft>().ForwardAsync("b"u8.ToArray());
            Assert.That(string.Concat(restored.Services.GetRequiredService<JournalMachine>().Commands), Is.EqualTo(start == 0 ? "ab" : "abb"), "the file counts once");
            Assert.That(log.Warnings, Has.Exactly(start).Contains($"{backup} is not restored"));
        }

        File.WriteAllBytes(backup, File.ReadAllBytes(backup)[..^1]);
        Assert.That(
            () => Build(folder, log, new() { ["Raft:Restore"] = backup, ["Data"] = folder.File("damaged") }).Services.GetRequiredService<IRaft>(),
            Throws.TypeOf<InvalidDataException>().With.Message.Contains("cut off").And.Message.Contains(backup));
    }

    private static Dictionary<string, string?> Plaintext(IPEndPoint raft) => new()
    {
        ["Raft:ClusterId"] = "settings",
        ["Raft:NodeId"] = "1",
        ["Raft:Peers:1"] = $"http://{raft}",
        ["Raft:TickInterval"] = "00:00:00.02",
        ["Raft:MaxWriteStallTicks"] = "6000",
        ["Raft:Transport:AllowPlaintextOnLoopback"] = "true",
    };

    private static WebApplication Build(TemporaryFolder folder, LogSink log, Dictionary<string, string?> settings)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders().AddProvider(log);
        builder.Configuration.AddInMemoryCollection(Plaintext(LoopbackPort.Reserve())).AddInMemoryCollection(settings);
        builder.Services.AddRaft(builder.Configuration.GetSection("Raft"))
            .UseGrpcTransport()
            .UseFasterStorage(builder.Configuration["Data"] ?? folder.File("data"))
            .UseStateMachine<JournalMachine>();
        WebApplication app = builder.Build();
        app.MapRaft();
        app.MapGet("/", () => "here");
        return app;
    }
}
