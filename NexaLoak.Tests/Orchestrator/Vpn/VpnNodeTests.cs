using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>What tests share that have a node of its own run a real V2Ray.</summary>
internal abstract class VpnNodeTests
{
    private CloudflareEmulator _cloud = null!;
    /// <summary>The node's files.</summary>
    protected FleetFiles Files { get; private set; } = null!;
    /// <summary>Port of its VPN service.</summary>
    protected int Port { get; private set; }

    [SetUp]
    public async Task StartAsync()
    {
        V2Ray.Require();
        _cloud = await Alone.StartCloudAsync();
        Port = Alone.FreePort();
        Files = new FleetFiles(plan => Alone.Reaching(_cloud, plan) with { VpnPort = Port });
        Files.Edit(root => root["vpn"]!["run"] = "child");
    }

    [TearDown]
    public async Task StopAsync()
    {
        Files?.Dispose();
        if (_cloud is not null)
        {
            await _cloud.DisposeAsync();
        }
    }

    /// <summary>Starts the node.</summary>
    protected async Task<ProgramRun> ServeAsync()
    {
        ProgramRun run = Files.Serve();
        await Eventually.HoldsAsync(async () => run.HasExited || await Alone.IsServingAsync(Files.Api), "the node leads its cluster of one");
        Assert.That(run.HasExited, Is.False, run.ErrorText);
        return run;
    }

    /// <summary>Runs a command on its server.</summary>
    protected Task<ProgramResult> RunAsync(string command, string verb, params string[] more) => ProgramRun.RunAsync([command, verb, "--config", Files.Config, .. more]);

    /// <summary>Sets the fleet's document.</summary>
    protected async Task<ProgramResult> SetAsync(string file)
    {
        ProgramResult set = await RunAsync("vpn", "set", file);
        set.Require();
        return set;
    }

    /// <summary>Writes a document down.</summary>
    protected string Write(JsonObject document)
    {
        string file = Path.Combine(Files.Root, "document.json");
        File.WriteAllText(file, document.ToString());
        return file;
    }

    /// <summary>Whether the VPN service takes connections.</summary>
    protected async Task<bool> IsServingAsync()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, Port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    /// <summary>The process whose command line names the node's own file; 0 when there is none.</summary>
    protected int ServicePid() => Directory.EnumerateDirectories("/proc")
        .Where(folder => CommandLine(folder) is var command && command.StartsWith("/usr/bin/v2ray", StringComparison.Ordinal) && command.Contains(Files.Data, StringComparison.Ordinal))
        .Select(folder => int.Parse(Path.GetFileName(folder), CultureInfo.InvariantCulture))
        .FirstOrDefault();

    /// <summary>How a process was started; empty when there is none.</summary>
    protected static string CommandLine(string process)
    {
        try
        {
            return File.ReadAllText(Path.Combine(process, "cmdline"));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Not a process, or one that has just ended.
            return "";
        }
    }
}
