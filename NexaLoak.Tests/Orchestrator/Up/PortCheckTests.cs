using System.Net;
using System.Net.Sockets;
using System.Text;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Up;
using NexaLoak.Orchestrator.Up.Preflight;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary>What <c>nexaloak up</c> concludes from connections to a new server.</summary>
public sealed class PortCheckTests
{
    [TestCase("-443 +7400 +7401", true, "TCP port 443.")]
    [TestCase("+443 -7400 -7401", false, "TCP ports 7400, 7401.")]
    public void A_closed_port_is_refused(string results, bool isAlone, string ports) =>
        Assert.That(
            () => Results(results).Evaluate(isAlone),
            Throws.TypeOf<OperatorException>().With.Message.Contains(ports).And.Message.Contains("iptables")
        );

    [TestCase("+443 -7400 +7401 +7400", false, "the required ports are open")]
    [TestCase("+443 -7400 +7401", true, "open TCP port 7400 before you add servers")]
    [TestCase("", true, "the ports could not be tested")]
    public void A_port_must_be_open_only_to_those_who_need_it(string results, bool isAlone, string report) =>
        Assert.That(Results(results).Evaluate(isAlone).Report, Does.StartWith(report));

    [TestCase("open 2001:db8::1/443", true, "it also gets 2001:db8::1")]
    [TestCase("closed 2001:db8::1/443", false, "is left out, because connections to it fail")]
    [TestCase("", true, "which no other machine here can test")]
    public void A_closed_IPv6_address_is_not_published(string line, bool isKept, string ending)
    {
        (PlannedServer server, string report) = Results("+443 +7400 +7401", line).Evaluate(isAlone: false);

        Assert.That(server.Ipv6 is not null, Is.EqualTo(isKept));
        Assert.That(report, Does.EndWith(ending));
    }

    [TestCase("expected", "open")]
    [TestCase("of a proxy", "closed")]
    public async Task A_port_is_open_only_if_the_server_itself_answers(string answer, string state)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        string target = $"127.0.0.1/{((IPEndPoint)listener.LocalEndpoint).Port}";

        Task<string> probe = ProgramRun.CheckAsync("bash", "-c", ServerScripts.Ports(["reach", "expected", target]));
        using Socket client = await listener.AcceptSocketAsync().WaitAsync(Eventually.Limit);
        await client.SendAsync(Encoding.ASCII.GetBytes($"{answer}\n"));

        Assert.That((await probe).Trim(), Is.EqualTo($"{state} {target}"));
    }

    // +PORT is open, and -PORT is closed.
    private static PortResults Results(string ports, string line = "")
    {
        IEnumerable<string> lines = ports
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(port => $"{(port[0] == '+' ? "open" : "closed")} 203.0.113.1/{port[1..]}");
        var server = new PlannedServer(Samples.Empty(1, "address6 2001:db8::1"), "n1", IPAddress.Parse("203.0.113.1"));
        return new PortResults(server, string.Join('\n', lines.Append(line)));
    }
}
