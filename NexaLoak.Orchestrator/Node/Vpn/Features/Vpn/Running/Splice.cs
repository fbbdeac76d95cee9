using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>
/// Decides whether Xray may use splice(2), which nearly halves its CPU time. Xray counts a spliced download only when it ends, so
/// splice stays on only if the node can measure every Vision download at its socket.
/// </summary>
internal static class Splice
{
    // Twice Xray's default buffer.
    private const int MinBufferBytes = 1 << 20;

    /// <summary>The variables for an engine with this config.</summary>
    public static Dictionary<string, string> EnvironmentFor(string configuration) =>
        PortsIn(configuration).All(port => port > 0 && CanRead(port)) ? [] : new() { [SpliceSettings.Variable] = "off" };

    /// <summary>The sockets whose downloads an engine with this config may splice; <c>null</c> for none.</summary>
    public static DownloadSockets? SocketsOf(string configuration, Func<IEnumerable<UserConnection>> owners) =>
        PortsIn(configuration).Where(port => port > 0 && CanRead(port)).ToArray() is { Length: > 0 } ports
            ? new DownloadSockets(
                () => ports.SelectMany(TcpTable.Read),
                () => owners().Select(one => (one.Label, one.Client)),
                BufferBytesIn(configuration)
            )
            : null;

    /// <summary>How much an engine with this config may count for a connection before it writes that to the socket.</summary>
    public static long BufferBytesIn(string configuration)
    {
        // A policy states KiB, and a negative size is unlimited.
        IEnumerable<long> sizes =
            from level in (UserLists.Read(configuration)["policy"] as JsonObject)?["levels"] as JsonObject ?? []
            let size = (level.Value as JsonObject)?["bufferSize"] is JsonValue value && value.TryGetValue(out int kib) ? kib : 0
            select (size < 0 ? int.MaxValue : size) * 1024L;
        return MinBufferBytes + sizes.DefaultIfEmpty().Max();
    }

    // One port for each inbound on which the fleet's users can use Vision; 0 if its downloads cannot be measured.
    private static int[] PortsIn(string configuration)
    {
        if (!UserSeat.AnyIn(configuration))
        {
            return [];
        }

        try
        {
            JsonObject root = UserLists.Read(configuration);
            HashSet<string> tags =
            [
                .. UserSeat.In(root).Where(seat => seat.AllowsVision || seat.Client.Text("flow") is [_, ..]).Select(seat => seat.Inbound),
            ];
            return
            [
                .. from inbound in root.Inbounds
                where tags.Contains(inbound.Tag)
                select SpliceSettings.PortOf(inbound) into port
                where port is not null
                select port.Value,
            ];
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or OperatorException)
        {
            // The engine reports what is wrong with its config.
            return [0];
        }
    }

    // Some container kernels have no socket diagnostics.
    private static bool CanRead(int port)
    {
        try
        {
            return OperatingSystem.IsLinux() && TcpTable.Read(port) is not null;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }
}
