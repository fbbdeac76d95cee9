using System.Net;
using System.Net.Sockets;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator;

[Platform("Linux")]
internal sealed class TestPortsTests
{
    [Test]
    public void A_port_that_is_in_use_on_any_address_is_not_free([Values("127.0.0.1", "127.0.1.1")] string address)
    {
        int port = TestPorts.Next();
        using var server = new TcpListener(IPAddress.Parse(address), port);
        server.Start();

        Assert.That(TestPorts.IsFree(port), Is.False);
    }
}
