using System.Net;
using System.Web;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Presets;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Tests the preset's reserves from the operator's machine. A fleet's only server has no other that could test it.</summary>
internal static class ReserveCheck
{
    /// <summary>The ports of a server's reserves that do not answer, such as <c>2087/udp</c>.</summary>
    public static async Task<string[]> ClosedPortsAsync(string[] links, string address, int vpnPort, CancellationToken cancellationToken)
    {
        var probe = new ReserveProbe(TimeProvider.System);
        IEnumerable<Task<string?>> tests = links
            .Select(link => Uri.TryCreate(link, UriKind.Absolute, out Uri? url) ? url : null)
            .Where(url => url?.Port == PresetReserves.PortBeside(vpnPort) && url.Host == address)
            .Select(url => EntryOf(url!))
            .DistinctBy(entry => entry.PortName)
            .Select(async entry => await probe.AnswersAsync(IPAddress.Parse(address), entry, cancellationToken) ? null : entry.PortName);
        return [.. (await Task.WhenAll(tests)).OfType<string>()];
    }

    private static ClientServer EntryOf(Uri link) =>
        new()
        {
            Title = "",
            Protocol = "",
            Id = "",
            Host = link.Host,
            Port = link.Port,
            Network = link.Scheme == "hysteria2" ? "hysteria" : "tcp",
            SalamanderPassword = HttpUtility.ParseQueryString(link.Query)["obfs-password"] ?? "",
        };
}
