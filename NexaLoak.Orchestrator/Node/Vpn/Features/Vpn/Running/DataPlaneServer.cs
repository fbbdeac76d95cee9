using System.Net.Sockets;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>
/// The process of the data plane's unit: the parent of all programs that face users. It reads their output at all times, and otherwise
/// only does what a node requests. It exits when it has no program left, so that its next start runs the installed version.
/// </summary>
/// <param name="launcher">Starts the programs.</param>
/// <param name="isOutdated">Whether another package was installed since this process started.</param>
/// <param name="time">The clock.</param>
/// <param name="loggers">The log.</param>
internal sealed partial class DataPlaneServer(ChildLauncher launcher, Func<bool> isOutdated, TimeProvider time, ILoggerFactory loggers)
{
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan TransferTimeout = TimeSpan.FromSeconds(10);

    private readonly ILogger _logger = loggers.CreateLogger<DataPlaneServer>();
    private readonly Dictionary<string, DataPlaneProgram> _programs = [];
    private readonly List<Task> _waits = [];
    private bool _isDone;
    private volatile bool _isStopping;
    private volatile Task _request = Task.CompletedTask;

    /// <summary>Whether it may lack access to the node's own files.</summary>
    public bool NeedsSharedFiles { private get; init; } = DataPlaneUser.OwnRoot is not null;

    /// <summary>The request in progress, which holds up all others.</summary>
    public Task CurrentRequest => _request;

    // An entry server has only HAProxy.
    private bool Serves =>
        (_programs.GetValueOrDefault(DataPlaneClient.Engine) ?? _programs.GetValueOrDefault(DataPlaneClient.EdgeProxy))
            is { Exited.IsCompleted: false };

    /// <summary>Handles requests one at a time. Connections that it has not accepted at its end stay queued for the next process.</summary>
    public async Task RunAsync(Socket listener, CancellationToken cancellationToken)
    {
        try
        {
            while (!_isDone)
            {
                if (await AcceptAsync(listener, cancellationToken) is { } client)
                {
                    // Requests also block synchronously, and the task must exist by then.
                    _request = Task.Run(() => ServeAsync(new NetworkStream(client, ownsSocket: true)), CancellationToken.None);
                    await _request;
                }
                else if (_programs.Values.All(program => program.Exited.IsCompleted))
                {
                    return;
                }
            }
        }
        finally
        {
            _isStopping = cancellationToken.IsCancellationRequested;
            foreach (DataPlaneProgram program in _programs.Values)
            {
                await program.DisposeAsync();
            }

            await Task.WhenAll(_waits);
        }
    }

    private async Task<Socket?> AcceptAsync(Socket listener, CancellationToken cancellationToken)
    {
        using var idle = new CancellationTokenSource(IdleTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(idle.Token, cancellationToken);
        try
        {
            return await listener.AcceptAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    private async Task ServeAsync(NetworkStream client)
    {
        DataPlaneRequest request;
        try
        {
            using var timeout = new CancellationTokenSource(TransferTimeout, time);
            request = DataPlaneRequest.Parser.ParseFrom(await DataPlaneFrames.ReadAsync(client, timeout.Token));
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            LogClientLost(error.Message);
            await client.DisposeAsync();
            return;
        }

        if (request.Action is DataPlaneAction.Wait && _programs.TryGetValue(request.Program, out DataPlaneProgram? program))
        {
            _waits.RemoveAll(wait => wait.IsCompleted);
            _waits.Add(ReplyOnExitAsync(client, program));
        }
        else
        {
            DataPlaneReply reply = await TryHandleAsync(request);
            reply.NeedsSharedFiles = NeedsSharedFiles;
            reply.Programs.Add(_programs.Keys);
            await ReplyAsync(client, reply);
        }
    }

    private async Task ReplyOnExitAsync(NetworkStream client, DataPlaneProgram program)
    {
        // A client sends nothing more, so this read ends when the client is gone, or fails when the reply has closed the stream.
        Task closed = client.ReadAsync(new byte[1]).AsTask();
        if (await Task.WhenAny(program.Exited, closed) == closed)
        {
            await client.DisposeAsync();
        }
        else
        {
            await ReplyAsync(client, _isStopping ? new DataPlaneReply { IsStopping = true } : await program.DescribeAsync());
        }

        await closed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ReplyAsync(NetworkStream client, DataPlaneReply reply)
    {
        await using (client)
        {
            try
            {
                using var timeout = new CancellationTokenSource(TransferTimeout, time);
                await client.WriteAsync(DataPlaneFrames.Encode(reply), timeout.Token);
            }
            catch (Exception error) when (error is IOException or OperationCanceledException)
            {
                LogClientLost(error.Message);
            }
        }
    }

    private async Task<DataPlaneReply> TryHandleAsync(DataPlaneRequest request)
    {
        try
        {
            return await HandleAsync(request);
        }
#pragma warning disable CA1031 // The node reports the error. No failed request may end this process, and with it the users' connections.
        catch (Exception error)
#pragma warning restore CA1031
        {
            return new DataPlaneReply { Error = error.Message };
        }
    }

    private async Task<DataPlaneReply> HandleAsync(DataPlaneRequest request)
    {
        DataPlaneProgram? program = _programs.GetValueOrDefault(request.Program);
        switch (request.Action)
        {
            case DataPlaneAction.Describe when !Serves && isOutdated():
                // A starting node asks this. The replaced package may be why nothing serves, so there is nothing to adopt.
                _isDone = true;
                return new DataPlaneReply();
            case DataPlaneAction.Describe or DataPlaneAction.Wait:
                return program is null ? new DataPlaneReply() : await program.DescribeAsync(request.CountsFiles);
            case DataPlaneAction.Start:
                return await StartAsync(request);
            case DataPlaneAction.Stop:
                _isDone = await StopAsync(request.Program) && _programs.Count == 0;
                return new DataPlaneReply();
            case DataPlaneAction.SaveNote:
                program?.Note = request.Note;
                return new DataPlaneReply();
            case DataPlaneAction.ListConnections:
                return (request.ListsDevices ? program?.ListDevices() : program?.ListConnections()) ?? new DataPlaneReply();
            case DataPlaneAction.EndConnections:
                return program?.EndConnections(request) ?? new DataPlaneReply();
            default:
                throw new OperatorException($"The data plane is older than the node. Run 'systemctl restart {DataPlaneClient.Unit}'.");
        }
    }

    private async Task<DataPlaneReply> StartAsync(DataPlaneRequest request)
    {
        if (request.Command.Count == 0)
        {
            throw new OperatorException("The request has no command.");
        }

        await StopAsync(request.Program);

        // A link leads to the shared directory, which the node has cleared.
        foreach (string socket in request.OwnSockets.Where(path => new FileInfo(path).LinkTarget is null))
        {
            StaleSocket.TryDelete(socket);
        }

        var log = new EngineLog(loggers.CreateLogger<EngineLog>());
        if (request.EngineConfiguration.Length > 0)
        {
            log.Configure(request.EngineConfiguration);
        }

        ListenerPorts ports = ChildConnections.ReadPorts(
            File.Exists(request.EngineConfiguration) ? ConfigFile.Read(request.EngineConfiguration) : "{}"
        );
        ChildProcess process = await launcher.StartAsync(request.Program, request.Command, request.Environment);
        _programs[request.Program] = new DataPlaneProgram(process, request.Label, log, ports, time);
        if (request.EngineConfiguration.Length > 0)
        {
            AccessLogPipe.Enlarge(process.Pid, _logger);
        }

        LogStarted(request.Program, process.Pid);
        return new DataPlaneReply { Pid = process.Pid };
    }

    private async Task<bool> StopAsync(string name)
    {
        if (!_programs.Remove(name, out DataPlaneProgram? program))
        {
            return false;
        }

        await program.DisposeAsync();
        LogStopped(name);
        return true;
    }

    [LoggerMessage(LogLevel.Information, "Started {Program} as process {Pid}.")]
    private partial void LogStarted(string program, int pid);

    [LoggerMessage(LogLevel.Information, "Stopped {Program}.")]
    private partial void LogStopped(string program);

    [LoggerMessage(LogLevel.Debug, "Lost the connection to a node: {Reason}")]
    private partial void LogClientLost(string reason);
}
