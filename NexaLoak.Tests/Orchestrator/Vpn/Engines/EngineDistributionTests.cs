using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Tests.Orchestrator.ControlChannel;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Engines;

/// <summary>A voter that runs no engine installs a release, and an exit node without an engine joins.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
internal sealed class EngineDistributionTests
{
    [Test]
    public async Task A_server_without_an_engine_gets_one_and_serves()
    {
        V2Ray.Require();
        await using ReleaseSite site = await ReleaseSite.StartAsync();
        byte[] zip = EngineZip.OfV2Ray("first");
        site.Publish("v4.34.0", EngineArchive.OwnArchitecture == "amd64" ? "v2ray-linux-64.zip" : "v2ray-linux-arm64-v8a.zip", zip);
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        Assert.That(
            await fleet.CommandAsync(1, "vpn", "engine", "install", "26.10.1", "--from", site.Url, "--dry-run"),
            Does.Contain("Nothing was downloaded").And.Contain("Xray 26.10.1 is newer than the tested")
        );
        Assert.That(
            await fleet.CommandAsync(1, "vpn", "engine", "install", "--engine", "v2ray", "--from", site.Url),
            Is.EqualTo("The fleet's engine is now V2Ray 4.34.0.")
        );

        int port = Alone.FreePort();
        JsonObject document = V2Ray.Document();
        document["inbounds"]![0]!["port"] = port;
        string file = Path.Combine(fleet.Root, "document.json");
        await File.WriteAllTextAsync(file, document.ToString());
        await fleet.CommandAsync(1, "vpn", "set", file);
        NodeConfiguration exit = await JoinWithoutEngineAsync(fleet);
        await Eventually.HoldsAsync(() => AcceptsAsync(fleet, port), "n2 serves");
        string geoip = Path.Combine(exit.DataDirectory, "engines", "fleet", "V2Ray-4.34.0", "geoip.dat");
        Assert.That(await File.ReadAllTextAsync(geoip), Is.EqualTo("first"));

        NodeConfiguration voter = NodeConfigurationReader.Read(fleet.FolderOf(1));
        var source = new PackageFetcher(new VoterCalls(exit.Tls.Authority, exit.Tls.Key, exit.RevocationFile, () => [voter.Self.Fleet!]));
        string hash = Convert.ToHexStringLower(SHA256.HashData(zip));
        using var part = new MemoryStream();
        part.Write(zip.AsSpan(..^1000));
        await source.ResumeAsync(hash, zip.Length, part, default);
        Assert.That(part.ToArray().AsSpan().SequenceEqual(zip), "a download goes on where it stopped");

        part.SetLength(zip.Length - 1000);
        part.GetBuffer()[0] ^= 1;
        Assert.That(
            () => source.ResumeAsync(hash, zip.Length, part, default),
            Throws.TypeOf<OperatorException>().With.Message.Contains("hash")
        );
        Assert.That(part.Length, Is.Zero, "the next attempt begins anew");
        Assert.That(
            () => source.ResumeAsync("../standing", 1, part, default),
            Throws.TypeOf<OperatorException>().With.Message.Contains("does not have")
        );
    }

    [Test]
    public async Task Installing_a_lost_file_again_reports_no_error()
    {
        V2Ray.Require();
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(plan => Alone.Reaching(cloud, plan));
        files.Edit(root => (root["vpn"]!["run"], root["vpn"]!["engine"], root["vpn"]!["program"]) = ("child", "xray", "/bin/true"));
        string zip = Path.Combine(files.Root, "v2ray.zip");
        await File.WriteAllBytesAsync(zip, EngineZip.OfV2Ray("first"));
        using (ProgramRun first = files.Serve())
        {
            await files.WaitForLeaderAsync();
            await EngineAsync("install", zip);
            await first.TerminateAsync();
        }

        Array.ForEach(["engine-files", "engines"], name => Directory.Delete(Path.Combine(files.Data, name), recursive: true));
        using ProgramRun second = files.Serve();
        await files.WaitForLeaderAsync();
        await Eventually.ReadsAsync(() => EngineAsync(), text => text.Contains("n1 lacks", StringComparison.Ordinal), "the file is missed");

        Assert.That(await EngineAsync("install", zip), Is.EqualTo("The fleet's engine is now V2Ray 4.34.0.\n"));

        async Task<string> EngineAsync(params string[] words) =>
            (await ProgramRun.RunAsync(["vpn", "engine", .. words, "--config", files.Config])).Require();
    }

    private static async Task<NodeConfiguration> JoinWithoutEngineAsync(GrowingFleet fleet)
    {
        (await fleet.JoinAsync(await fleet.CommandAsync(1, "join-token"), 2)).Require();
        await fleet.GiveRuntimeFolderAsync(2);
        string file = Path.Combine(fleet.FolderOf(2), "nexaloak.json");
        JsonNode root = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
        (root["vpn"]!["run"], root["vpn"]!["engine"], root["vpn"]!["program"]) = ("child", "xray", "/bin/true");
        await File.WriteAllTextAsync(file, root.ToJsonString());
        fleet.Start(2);
        return NodeConfigurationReader.Read(file);
    }

    private static async Task<bool> AcceptsAsync(GrowingFleet fleet, int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(fleet.AddressOf(2), port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
