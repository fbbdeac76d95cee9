namespace NexaLoak.Orchestrator.Processes;

/// <summary>The one process of a program. Not thread-safe.</summary>
internal interface IProcessSlot
{
    /// <summary>The ID of the process, also after its exit; 0 if there is none.</summary>
    int Pid { get; }

    /// <inheritdoc cref="ISupervisedProgram.ReadCpuTime"/>
    CpuTime ReadCpuTime();

    /// <summary>Whether the process runs with these settings, perhaps since before this node started.</summary>
    Task<bool> RunsWithAsync(string settings);

    /// <summary>Replaces the process.</summary>
    /// <param name="command">Its command line.</param>
    /// <param name="files">What it needs.</param>
    /// <param name="settings">Everything whose change needs a restart.</param>
    /// <param name="onOutput">Receives the lines of a child. The data plane logs them itself.</param>
    Task StartAsync(IReadOnlyList<string> command, ProgramFiles files, string settings, Action<string>? onOutput = null);

    /// <summary>Kills the process, and waits for its exit.</summary>
    Task StopAsync();

    /// <summary>Kills a child. A process in the data plane outlives the node.</summary>
    Task ReleaseAsync();

    /// <inheritdoc cref="ISupervisedProgram.WaitForExitAsync"/>
    Task<string> WaitForExitAsync(CancellationToken cancellationToken);

    /// <summary>Ends the process's connections whose sockets have these inodes, and returns their number.</summary>
    int EndConnections(IReadOnlySet<ulong> sockets);

    /// <summary>Sends a line or nothing to one of the process's Unix sockets, and reads until the process closes the connection.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">It does not listen, or not yet.</exception>
    Task<string> AskAsync(string socket, string line, CancellationToken cancellationToken);
}
