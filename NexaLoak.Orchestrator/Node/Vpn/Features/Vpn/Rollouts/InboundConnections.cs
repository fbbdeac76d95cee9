using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>Finds the users' connections to the engine's inbounds, in the kernel's tables and in the access log.</summary>
internal sealed partial class InboundConnections(
    VpnSettings settings,
    IServiceHost host,
    OpenSessions sessions,
    TimeProvider time,
    ILogger<InboundConnections> logger
) : IInboundConnections
{
    private const string Established = "01";

    // Longer than a health probe keeps its connection open.
    private static readonly TimeSpan MinAge = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <inheritdoc/>
    public async Task<bool> AnyAsync(CancellationToken cancellationToken)
    {
        Func<int, bool> isInbound = ReadPorts();
        HashSet<string> open = [.. Read(isInbound)];
        for (long began = time.GetTimestamp(); open.Count > 0 && time.GetElapsedTime(began) < MinAge; open.IntersectWith(Read(isInbound)))
        {
            await Task.Delay(Interval, time, cancellationToken);
        }

        return open.Count > 0 || await HasRecentRequestAsync(cancellationToken);
    }

    private async Task<bool> HasRecentRequestAsync(CancellationToken cancellationToken)
    {
        try
        {
            bool hasRequest = sessions.Devices().Any(device => device.IdleMs < MinAge.TotalMilliseconds);
            await Task.Delay(hasRequest ? MinAge : TimeSpan.Zero, time, cancellationToken);
            return hasRequest;
        }
        catch (Exception error) when (error is Win32Exception or IOException or UnauthorizedAccessException or OperatorException)
        {
            LogNoRequests(error.Message);
            return false;
        }
    }

    // Each row has a number, the local and the remote endpoint as hexadecimal "address:port", and the state.
    private static IEnumerable<string> Read(Func<int, bool> isInbound) =>
        ((string[])["/proc/net/tcp", "/proc/net/tcp6"])
            .Where(File.Exists)
            .SelectMany(table => File.ReadLines(table).Skip(1))
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(row => row[3] == Established && isInbound(int.Parse(row[1][^4..], NumberStyles.HexNumber, CultureInfo.InvariantCulture)))
            .Select(row => $"{row[1]} {row[2]}");

    private Func<int, bool> ReadPorts()
    {
        try
        {
            string text = File.Exists(host.File) ? ConfigFile.Read(host.File) : "{}";
            var options = new JsonNodeOptions { PropertyNameCaseInsensitive = true };
            return InboundPorts.In(JsonNode.Parse(text, options, OperatorDocument.Syntax) as JsonObject ?? []);
        }
        catch (Exception error) when (error is JsonException or IOException or UnauthorizedAccessException or OperatorException)
        {
            LogUnreadable(host.File, error.Message);
            return port => port == settings.Port;
        }
    }

    [LoggerMessage(LogLevel.Warning, "The drain waits only for connections to vpn.port, because {File} cannot be read: {Reason}")]
    private partial void LogUnreadable(string file, string reason);

    [LoggerMessage(LogLevel.Warning, "The drain waits only for lasting connections, because recent requests cannot be listed: {Reason}")]
    private partial void LogNoRequests(string reason);
}
