using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>
/// Limits the unsent data in sockets that carry several requests, as those of XHTTP do. Linux queues megabytes of a download there, and a
/// call's packets wait behind them. Data in flight is not limited, so the rate stays the same.
/// </summary>
internal static class SendQueue
{
    private const string TcpLevel = "6";
    private const string NotSentLowWatermark = "25";

    // Vision on the same port gets the limit too, and a smaller one wakes the engine more often: 32 KiB doubles its CPU time again.
    private const int ServerBytes = 128 << 10;

    /// <summary>An item of Xray's <c>customSockopt</c> for a system with the Linux kernel, by Go's name for it.</summary>
    public static JsonObject LimitOn(string system, int bytes) =>
        new()
        {
            ["system"] = system,
            ["network"] = "tcp",
            ["type"] = "int",
            ["level"] = TcpLevel,
            ["opt"] = NotSentLowWatermark,
            ["value"] = $"{bytes}",
        };

    /// <summary>Sets the limit on the listeners of an Xray server's config, in place. The operator's own options follow, and win.</summary>
    public static void Limit(JsonObject root)
    {
        IEnumerable<Inbound> listeners = root
            .Inbounds.Where(inbound => inbound is { Transport.IsMultiplexed: true, IsUdp: false })
            .SelectMany(inbound => inbound.Outermost);
        foreach (Inbound inbound in listeners.Distinct().Where(inbound => !inbound.Listener.IsSocket))
        {
            inbound.EditStream("sockopt").Items("customSockopt").Insert(0, LimitOn("linux", ServerBytes));
        }
    }
}
