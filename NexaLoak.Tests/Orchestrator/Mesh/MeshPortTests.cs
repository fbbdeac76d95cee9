using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Mesh;

/// <summary>What keeps a server out of the mesh is told, and ends nothing.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class MeshPortTests
{
    [Test]
    public void A_port_that_another_program_has_is_told_and_taken_once_it_is_free()
    {
        var address = IPAddress.Parse("127.77.0.1");
        using (var other = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp))
        {
            other.Bind(new IPEndPoint(address, MeshAddresses.TalkPort));
            Assert.That(MeshPort.TryOpen(address, out string trouble), Is.Null);
            Assert.That(trouble, Is.EqualTo("UDP port 7403, which the mesh needs, is in use by another program. Find it with 'ss -lunp'."));
        }

        using MeshPort? port = MeshPort.TryOpen(address, out string none);
        Assert.That((port is null, none), Is.EqualTo((false, "")));
    }

    [Test]
    public void An_address_that_the_server_has_not_yet_is_waited_for()
    {
        Assert.That(MeshPort.TryOpen(IPAddress.Parse("192.0.2.1"), out string trouble), Is.Null);
        Assert.That(trouble, Is.Empty);
    }

    [Test]
    public void A_key_that_can_not_be_kept_is_told()
    {
        using var folder = new TempDirectory();
        string file = Path.Combine(folder.Path, "file");
        File.WriteAllText(file, "");
        Assert.That(() => new MeshKey(Path.Combine(file, "mesh.key")).Get(), Throws.TypeOf<OperatorException>());
        Assert.That(() => new MeshKey(folder.Path).Delete(), Throws.TypeOf<OperatorException>());
        Assert.That(new SeenPlaces(folder.Path).Read(), Is.Empty);
    }

    [Test]
    public void A_server_that_only_answers_get_into_is_told_after_a_while()
    {
        var time = new ManualTimeProvider();
        var arrivals = new ArrivalWatch(time);
        var settings = new MeshSettings();
        var half = TimeSpan.FromMilliseconds(settings.PeerAliveTimeoutMs / 2);
        Assert.That(Judge(), Is.Empty);
        Assert.That(Judge(), Does.StartWith("Its links are up, but its firewall drops"));
        arrivals.Take();
        Assert.That(Judge(), Is.Empty, "something has come");
        Assert.That(Judge(answers: false), Is.Empty, "nobody is there");
        Assert.That(Judge(), Is.Empty);

        string Judge(bool answers = true)
        {
            time.Advance(half);
            return arrivals.Judge(answers, settings);
        }
    }
}
