using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Doctor;

/// <summary>What <c>nexaloak doctor</c> says about a node with an emulated Cloudflare, and with one thing wrong at a time.</summary>
[Slow]
public sealed class DoctorTests
{
    private CloudflareEmulator _cloud = null!;
    private FleetFiles _files = null!;
    private TcpListener _vpn = null!;

    [SetUp]
    public async Task Start()
    {
        _cloud = await Alone.StartCloudAsync();
        _files = new FleetFiles(_cloud);

        // Closes each connection, as a VPN service does with a client that says nothing.
        _vpn = new TcpListener(IPAddress.Loopback, 0);
        _vpn.Start();
        _ = ServeAsync(_vpn);
        _files.Edit(root => root["vpn"] = new JsonObject { ["port"] = ((IPEndPoint)_vpn.LocalEndpoint).Port });
    }

    [TearDown]
    public async Task Stop()
    {
        _vpn.Dispose();
        _files.Dispose();
        await _cloud.DisposeAsync();
    }

    [Test]
    public async Task A_server_that_is_ready_for_its_first_start_is_well_and_stays_as_it_is()
    {
        string[] before = Directory.GetFileSystemEntries(_files.Root, "*", SearchOption.AllDirectories);
        ProgramResult result = await ProgramRun.RunAsync("doctor", "--config", _files.Config);

        result.Require();
        Assert.That(result.Output.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1]), Is.EqualTo(
            ["clock", "ports", "members", "domain", "disk", "certificate", "vpn", "memory"]));
        Assert.That(Directory.GetFileSystemEntries(_files.Root, "*", SearchOption.AllDirectories), Is.EquivalentTo(before));
    }

    [Test]
    [Long]
    public async Task A_running_node_holds_its_own_ports()
    {
        using ProgramRun node = _files.Serve();
        await _files.WaitForLeaderAsync();

        Assert.That(await TextOfAsync("ports", "ok"), Does.StartWith("n1 is running"));
        Assert.That(await node.TerminateAsync(), Is.Zero);
    }

    [Test]
    public async Task A_port_that_another_program_has()
    {
        int port = ((IPEndPoint)_vpn.LocalEndpoint).Port;
        _files.Edit(root => root["raft"] = new JsonObject { ["listen"] = $"127.0.0.1:{port}" });

        Assert.That(await TextOfAsync("ports", "wrong"), Does.StartWith($"127.0.0.1:{port} is in use").And.Contain("ss -ltnp"));
    }

    [Test]
    public async Task A_member_that_can_not_be_reached()
    {
        string port = $"127.0.0.2:{Alone.FreePort().ToString(CultureInfo.InvariantCulture)}";
        _files.Edit(root => root["members"]!.AsArray().Add(new JsonObject { ["name"] = "n2", ["id"] = 2, ["raft"] = port }));

        Assert.That(await TextOfAsync("members", "wrong"), Does.StartWith($"n2 can't be reached at {port}").And.Contain("firewalls"));
    }

    [Test]
    public async Task A_token_that_Cloudflare_refuses()
    {
        await File.WriteAllTextAsync(Path.Combine(Path.GetDirectoryName(_files.Config)!, "cloudflare.token"), new string('w', 40));

        Assert.That(await TextOfAsync("domain", "wrong"), Does.Contain("Cloudflare did not").And.Contain("Zone:Read and DNS:Edit"));
    }

    [Test]
    public async Task A_VPN_service_that_does_not_run()
    {
        _vpn.Stop();

        Assert.That(await TextOfAsync("vpn", "wrong"), Does.StartWith("Nothing answers at 127.0.0.1:"));
    }

    [Test]
    public async Task A_program_that_is_no_engine()
    {
        _files.Edit(root => root["vpn"]!["run"] = "child");
        _files.Edit(root => root["vpn"]!["program"] = "/bin/true");

        Assert.That(await TextOfAsync("vpn", "wrong"),
            Is.EqualTo("/bin/true does not identify itself as V2Ray or Xray. Correct vpn.program."));
    }

    [Test]
    public async Task A_certificate_that_is_none()
    {
        await File.WriteAllTextAsync(Path.Combine(Path.GetDirectoryName(_files.Config)!, "node.crt"), "");

        Assert.That(await TextOfAsync("certificate", "wrong"), Does.Contain("node.crt can't be used").And.Contain("'nexaloak node init'"));
    }

    [Test]
    public async Task A_wrong_command_line()
        => Assert.That((await ProgramRun.RunAsync("doctor", "--fix")).ExitCode, Is.EqualTo(2));

    private async Task<string?> TextOfAsync(string check, string state)
    {
        ProgramResult result = await ProgramRun.RunAsync("doctor", "--json", "--config", _files.Config);
        Assert.That(result.Output, Is.Not.Empty, result.ErrorText);
        JsonElement answer = JsonElement.Parse(result.Text);
        JsonElement found = answer.GetProperty("checks").EnumerateArray().Single(each => each.GetProperty("check").GetString() == check);

        Assert.That(found.GetProperty("state").GetString(), Is.EqualTo(state), found.ToString());
        Assert.That(result.ExitCode, Is.EqualTo(answer.GetProperty("well").GetBoolean() ? 0 : 1));
        return found.GetProperty("text").GetString();
    }

    private static async Task ServeAsync(TcpListener service)
    {
        try
        {
            while (true)
            {
                using Socket client = await service.AcceptSocketAsync();
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The test has stopped it.
        }
    }
}
