using NUnit.Framework;
using Raft.Jepsen;
using Raft.Jepsen.Running.Namespaces;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>Connects two network namespaces.</summary>
internal static class VirtualWire
{
    private const string Device = "wan";

    /// <summary>A namespace for a network. Where there can be none the test is left out.</summary>
    public static PrivateNamespace OpenNetwork()
    {
        try
        {
            return new PrivateNamespace(NamespaceKind.Network);
        }
        catch (HarnessException error)
        {
            throw Prerequisites.Missing("namespaces", error.Message);
        }
    }

    /// <summary>Lays a wire between them, with a device at each end.</summary>
    /// <param name="one">A namespace.</param>
    /// <param name="ones">Its addresses.</param>
    /// <param name="other">The other namespace.</param>
    /// <param name="others">Its addresses.</param>
    public static async Task LayAsync(PrivateNamespace one, IEnumerable<string> ones, PrivateNamespace other, IEnumerable<string> others)
    {
        string thread = await other.DoAsync(() => Path.GetFileName(new FileInfo("/proc/thread-self").LinkTarget!));
        await IpAsync(one, $"link add {Device} type veth peer name {Device} netns {thread}");
        foreach ((PrivateNamespace place, IEnumerable<string> addresses) in ((PrivateNamespace, IEnumerable<string>)[])[(one, ones), (other, others)])
        {
            await IpAsync(place, "link set lo up");
            foreach (string address in addresses)
            {
                await IpAsync(place, $"addr add {address}/24 dev {Device}");
            }

            await IpAsync(place, $"link set {Device} up");
        }
    }

    private static async Task IpAsync(PrivateNamespace place, string arguments)
    {
        using ProgramRun ip = await place.DoAsync(() => ProgramRun.StartCommand(["ip", .. arguments.Split(' ')]));
        ProgramResult result = await ip.WaitAsync();
        Assert.That(result.ExitCode, Is.Zero, $"ip {arguments}: {string.Join(' ', result.Errors)}");
    }
}
