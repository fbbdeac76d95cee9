using System.ComponentModel;
using System.Net;
using NexaLoak.Orchestrator.Features.Bans.Freezes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Bans.Connections;

/// <summary>Watches the connections to this server's VPN port, and tells the fleet how they fare by network. No address of a user leaves the server.</summary>
internal sealed partial class ConnectionReporter(
    int port, ConnectionSettings settings, NetworkTable networks, FleetState state, FleetProposer proposer, TimeProvider time,
    FreezeTracker freezes, ILogger<ConnectionReporter> logger)
    : Controller(time, logger)
{
    // A frozen connection is given up by its user after half a minute or so.
    private static readonly TimeSpan LongestInterval = TimeSpan.FromSeconds(10);

    private readonly ConnectionCensus _census = new(networks);
    private readonly Lock _lock = new();
    private ReportConnections _report = new();
    private long _reportedAt;
    private bool _isUnable;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(settings.Every < LongestInterval ? settings.Every : LongestInterval);

    /// <summary>Reports now. Thread-safe.</summary>
    public void Report()
    {
        if (CommandKinds.IsAgreed(state.View.Fleet, Command.KindOneofCase.ReportConnections))
        {
            lock (_lock)
            {
                _report = ConnectionReports.Next(_report, _census, freezes.Count(), Time.GetUtcNow().ToUnixTimeMilliseconds());
                proposer.TryForward(new Command { ReportConnections = _report });
            }
        }
    }

    /// <inheritdoc/>
    protected override void BeginRun() => _reportedAt = Time.GetTimestamp();

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        try
        {
            long uptimeMs = (long)Time.GetElapsedTime(0).TotalMilliseconds;
            lock (_lock)
            {
                _census.Add(TcpTable.Read(port).Where(connection => !IsLedHere(connection.Remote.Address)), uptimeMs);
            }

            _isUnable = false;
        }
        catch (Exception error) when (error is Win32Exception or InvalidDataException)
        {
            if (!_isUnable)
            {
                LogUnable(error.Message);
            }

            _isUnable = true;
            Health.ReportTransient(error);
            return Task.CompletedTask;
        }

        if (Time.GetElapsedTime(_reportedAt) >= settings.Every)
        {
            _reportedAt = Time.GetTimestamp();
            Report();
        }

        return Task.CompletedTask;
    }

    // Whoever comes through another server says nothing about the way from his own network.
    private bool IsLedHere(IPAddress address) =>
        (state.View.Fleet.NodeByAddress(address.ToString()) is { } node && state.View.Fleet.Server(node).Role == ServerRole.Entry)
        || state.View.Fleet.Bans.Spares.Values.Any(spare => spare.MainAddress == address.ToString())
        || state.View.Fleet.Relays.Relays.Values.Any(relay => relay.IsReverse ? IPAddress.IsLoopback(address) : relay.EntryAddress == address.ToString());

    [LoggerMessage(LogLevel.Warning, "Cannot detect bans from this server's user connections: {Reason}. Other observers are not affected.")]
    private partial void LogUnable(string reason);
}
