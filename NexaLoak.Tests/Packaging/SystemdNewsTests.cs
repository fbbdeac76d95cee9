using System.Net.Sockets;
using System.Text;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Tests.Orchestrator;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging;

/// <summary>What a node tells systemd.</summary>
[Long]
public sealed class SystemdNewsTests
{
    [Test]
    public async Task A_node_is_ready_once_it_listens_and_before_there_is_a_leader()
    {
        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();

        // The other two never start, so there never is a leader.
        using var files = new FleetFiles(plan => Alone.Reaching(cloud, plan) with { Nodes = plan.Nodes });
        string path = Path.Combine(files.Root, "notify");
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(path));

        using ProgramRun node = ProgramRun.StartCommand(["env", $"NOTIFY_SOCKET={path}", .. ProgramRun.Nexaloak, "serve", "--config", files.Config]);
        Assert.That(await HearAsync(systemd), Is.EqualTo("READY=1"), node.ErrorText);
        using var http = new HttpClient { BaseAddress = files.Api };
        Assert.That(await http.GetStringAsync("healthz"), Is.EqualTo("ok"));

        Assert.That(await node.TerminateAsync(), Is.Zero);
        Assert.That(await HearAsync(systemd), Is.EqualTo("STOPPING=1"));
    }

    private static async Task<string> HearAsync(Socket systemd)
    {
        using var patience = new CancellationTokenSource(Eventually.Limit);
        byte[] news = new byte[100];
        return Encoding.UTF8.GetString(news, 0, await systemd.ReceiveAsync(news, patience.Token));
    }
}
