namespace NexaLoak.Orchestrator.Processes;

/// <summary>Decides once whether this node runs the engine and HAProxy in the data plane, or as its own child processes.</summary>
internal sealed partial class DataPlaneLocator
{
    // Only the package's unit sets it, so demos and nodes that are started by hand leave the machine's data plane alone.
    private const string SocketVariable = "NEXALOAK_DATA_PLANE";

    private readonly ILogger _logger;

    public DataPlaneLocator(ILogger<DataPlaneLocator> logger)
    {
        _logger = logger;
        if (Environment.GetEnvironmentVariable(SocketVariable) is not { Length: > 0 } socket)
        {
            return;
        }

        try
        {
            var client = new DataPlaneClient(socket);
            client.RequireAccess();
            Reachable = client;
            if (DropIns.FindMissing(DropIns.Read(NodeUnit.Name), DropIns.Read(DataPlaneClient.Unit)) is { } key)
            {
                LogUnused($"A drop-in of {NodeUnit.Name} sets {key}. Set the same for {DataPlaneClient.Unit}, and restart both.");
                return;
            }

            Client = client;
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

    [LoggerMessage(LogLevel.Warning, "The data plane is not used, so restarting this node disconnects its users: {Reason}")]
    private partial void LogUnused(string reason);
}
