using System.Net.Sockets;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>A data plane whose socket accepts connections that nobody serves.</summary>
[Parallelizable]
public sealed class HungDataPlaneTests
{
    [Test]
    public async Task Its_restart_is_advised_until_it_answers([Values] bool isBlocking)
    {
        using var folder = new TemporaryFolder();
        string path = folder.File("plane.sock");
        using var hung = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        hung.Bind(new UnixDomainSocketEndPoint(path));
        hung.Listen();
        var client = new DataPlaneClient(path) { RequestTimeout = TimeSpan.FromMilliseconds(50) };

        await Assert.ThrowsAsync<OperatorException>(() =>
            isBlocking ? Task.FromResult(client.Send(new DataPlaneRequest())) : client.DescribeAsync(DataPlaneClient.Engine)
        );
        Assert.That(client.Trouble, Does.Contain("'systemctl restart nexaloak-data-plane.service'"));

        await using var restarted = new LocalDataPlane();
        File.Delete(path);
        File.CreateSymbolicLink(path, restarted.EndPoint.ToString());
        await client.WaitForExitAsync(DataPlaneClient.Engine, CancellationToken.None).WaitAsync(Eventually.Limit);
        Assert.That(client.Trouble, Is.Empty);
    }
}
