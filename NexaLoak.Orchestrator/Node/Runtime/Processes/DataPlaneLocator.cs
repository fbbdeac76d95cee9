using System.Diagnostics.CodeAnalysis;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>Decides once whether this node runs the engine and HAProxy in the data plane, or as its own child processes.</summary>
internal sealed partial class DataPlaneLocator : IDisposable
{
    // Only the package's unit sets it, so demos and nodes that are started by hand leave the machine's data plane alone.
    private const string SocketVariable = "NEXALOAK_DATA_PLANE";

    // Operators renew their certificates and rotate their logs without telling the node.
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(30);

    private readonly ILogger _logger;
    private readonly ITimer? _refresh;

    public DataPlaneLocator(ILogger<DataPlaneLocator> logger)
    {
        _logger = logger;
        if (Environment.GetEnvironmentVariable(SocketVariable) is not { Length: > 0 } socket)
        {
            return;
        }

        try
        {
            var client = new DataPlaneClient(socket) { Files = DataPlaneUser.FilesFor(socket) };
            client.RequireAccess();
            Reachable = client;
            if (DropIns.FindMissing(DropIns.Read(NodeUnit.Name), DropIns.Read(DataPlaneClient.Unit)) is { } key)
            {
                LogUnused($"A drop-in of {NodeUnit.Name} sets {key}. Set the same for {DataPlaneClient.Unit}, and restart both.");
                return;
            }

            Client = client;
            _refresh = TimeProvider.System.CreateTimer(_ => RefreshFiles(), null, RefreshInterval, RefreshInterval);
        }
        catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
        {
            LogUnused(error.Message);
        }
    }

    /// <summary>The data plane in which to run programs; <c>null</c> to run them as child processes.</summary>
    public DataPlaneClient? Client { get; }

    /// <summary>The data plane even if it is not to be used, since an earlier node may have left programs there.</summary>
    public DataPlaneClient? Reachable { get; }

    /// <summary>Creates a service whose constructor takes an optional <see cref="Client"/>, and the given arguments.</summary>
    public static T Create<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        IServiceProvider services,
        params object[] arguments
    ) =>
        ActivatorUtilities.CreateInstance<T>(
            services,
            services.GetService<DataPlaneLocator>()?.Client is { } client ? [.. arguments, client] : arguments
        );

    /// <summary>Call this after replacing a file or a socket that a running program uses.</summary>
    public void RefreshFiles()
    {
        try
        {
            Client?.Files?.Refresh();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogNotRefreshed(error.Message);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _refresh?.Dispose();

    [LoggerMessage(
        LogLevel.Warning,
        "The data plane is not used, so the engine has the node's rights, and restarting this node disconnects its users: {Reason}"
    )]
    private partial void LogUnused(string reason);

    [LoggerMessage(LogLevel.Warning, "Failed to pass a changed file on to the data plane; the next attempt is in 30 s: {Reason}")]
    private partial void LogNotRefreshed(string reason);
}
