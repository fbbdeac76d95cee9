using System.Collections;
using System.Net.Sockets;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>
/// Controls programs in the data plane, a systemd unit that outlives the node. All methods throw <see cref="OperatorException"/> if the
/// data plane refuses or does not answer, and an I/O error if files cannot be shared. Thread-safe.
/// </summary>
/// <param name="path">The data plane's Unix socket. Connecting to it starts the unit.</param>
internal sealed class DataPlaneClient(string path)
{
    /// <summary>The unit's name.</summary>
    public const string Unit = "nexaloak-data-plane.service";

    /// <summary>The name under which the VPN engine runs.</summary>
    public const string Engine = "engine";

    /// <summary>The name under which HAProxy runs.</summary>
    public const string EdgeProxy = "haproxy";

    /// <summary>The name under which the node's TLS site runs.</summary>
    public const string Site = "site";

    /// <summary>The start of the names under which the ends of relays run.</summary>
    public const string RelayPrefix = "relay-";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RunTimeout = TimeSpan.FromSeconds(60);

    private volatile bool _hasTimedOut;

    /// <summary>What to tell the operator from a request's timeout until the next reply; otherwise empty.</summary>
    public string Trouble =>
        _hasTimedOut
            ? $"{Unit} does not answer, so the node can neither restart the engine nor disconnect users. "
                + $"If systemd does not restart it within two minutes, run 'systemctl restart {Unit}', which closes all connections. "
                + "If it keeps failing after an upgrade, run 'nexaloak upgrade' with the previous package, "
                + "or with a corrected one once new features are active."
            : "";

    /// <summary>How long a request may take.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>For a data plane that has a user of its own; <c>null</c> if this machine has none.</summary>
    public ISharedFiles? Files { get; init; }

    /// <summary>Checks that this process may connect.</summary>
    public void RequireAccess() => Connect().Dispose();

    /// <summary>The state, label and note of a program.</summary>
    public Task<DataPlaneReply> DescribeAsync(string program) =>
        SendAsync(new DataPlaneRequest { Action = DataPlaneAction.Describe, Program = program });

    /// <summary>What the data plane says about itself. Unlike a description, this never makes an outdated one exit.</summary>
    public Task<DataPlaneReply> DescribeItselfAsync() => SendAsync(new DataPlaneRequest { Action = DataPlaneAction.Wait });

    /// <summary>Starts a program with this process's environment, in place of the one with that name, and returns its process ID.</summary>
    /// <param name="program">Its name.</param>
    /// <param name="command">Its command line.</param>
    /// <param name="label">What <see cref="DescribeAsync"/> returns to a later node.</param>
    /// <param name="files">What it needs; <c>null</c> for nothing. A program with files must have been stopped.</param>
    /// <param name="environment">Variables to set in addition.</param>
    public async Task<int> StartAsync(
        string program,
        IReadOnlyList<string> command,
        string label,
        ProgramFiles? files = null,
        IDictionary<string, string>? environment = null
    )
    {
        string? config =
            files is not null && Files is not null && (await DescribeItselfAsync()).NeedsSharedFiles
                ? Files.Share(program, files)
                : files?.Config;
        var request = new DataPlaneRequest
        {
            Action = DataPlaneAction.Start,
            Program = program,
            Command = { command.Select(word => word == files?.Config ? config! : word) },
            Label = label,
            OwnSockets = { files?.OwnSockets ?? [] },
            EngineConfiguration = program == Engine ? config ?? "" : "",
            Environment = { environment ?? new Dictionary<string, string>() },
        };
        foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables())
        {
            request.Environment.TryAdd((string)variable.Key, (string?)variable.Value ?? "");
        }

        return (await SendAsync(request)).Pid;
    }

    /// <summary>Runs a short-lived program to its end. The parameters are those of <see cref="StartAsync"/>.</summary>
    /// <exception cref="IOException">It has not ended by itself.</exception>
    public async Task<ProgramOutcome> RunAsync(
        string program,
        IReadOnlyList<string> command,
        ProgramFiles? files,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await StartAsync(program, command, label: "", files);
        }
        catch
        {
            Files?.Withdraw(program);
            throw;
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(RunTimeout);
        try
        {
            DataPlaneReply end = await WaitForExitAsync(program, timeout.Token);
            return end.Pid > 0 ? ProgramOutcome.Of(end.ExitCode, [end.LastLine]) : throw new IOException("it exited during a test.");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"a test did not end within {RunTimeout.TotalSeconds:0} s.");
        }
        finally
        {
            await StopAsync(program);
        }
    }

    /// <summary>Kills a program if it runs, and waits for its exit.</summary>
    public async Task StopAsync(string program)
    {
        await SendAsync(new DataPlaneRequest { Action = DataPlaneAction.Stop, Program = program });
        Files?.Withdraw(program);
    }

    /// <summary>Kills the ends of relays, also those of an earlier node.</summary>
    public async Task StopRelaysAsync(IReadOnlyCollection<string> except)
    {
        // The names become paths, and a compromised data plane may send any.
        IEnumerable<string> relays = (await DescribeItselfAsync()).Programs.Where(name =>
            name.StartsWith(RelayPrefix, StringComparison.Ordinal) && Path.GetFileName(name) == name
        );
        foreach (string relay in relays.Except(except))
        {
            await StopAsync(relay);
        }
    }

    /// <summary>Stores bytes in memory for as long as this run of the program lasts.</summary>
    public Task SaveNoteAsync(string program, ByteString note) =>
        SendAsync(
            new DataPlaneRequest
            {
                Action = DataPlaneAction.SaveNote,
                Program = program,
                Note = note,
            }
        );

    /// <summary>Completes when a program has exited. The reply's process ID is 0 if the data plane has exited with it.</summary>
    public async Task<DataPlaneReply> WaitForExitAsync(string program, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var request = new DataPlaneRequest { Action = DataPlaneAction.Wait, Program = program };
                DataPlaneReply end = await ExchangeAsync(request, cancellationToken);
                end.LastLine = Files?.WithOriginalPaths(program, end.LastLine) ?? end.LastLine;
                return end;
            }
            catch (IOException)
            {
                // A lost connection does not prove an exit. The next one reaches either the same data plane or a new, empty one.
                await Task.Delay(RetryDelay, cancellationToken);
            }
        }
    }

    /// <summary>Sends a request, and blocks until the reply arrives.</summary>
    public DataPlaneReply Send(DataPlaneRequest request)
    {
        try
        {
            using NetworkStream stream = Connect();
            stream.Write(DataPlaneFrames.Encode(request));
            return Parse(DataPlaneFrames.Read(stream));
        }
        catch (IOException error)
        {
            throw NoAnswer(error);
        }
    }

    private DataPlaneReply Parse(byte[] message)
    {
        _hasTimedOut = false;
        DataPlaneReply reply = DataPlaneReply.Parser.ParseFrom(message);
        return reply.Error.Length == 0 ? reply : throw new OperatorException(reply.Error);
    }

    private OperatorException NoAnswer(Exception error)
    {
        _hasTimedOut = error is OperationCanceledException or { InnerException: SocketException { SocketErrorCode: SocketError.TimedOut } };
        return new(_hasTimedOut ? Trouble : $"{Unit} does not answer: {error.Message.TrimEnd('.')}. See 'journalctl -u {Unit}'.", error);
    }

    // Callers cannot cancel: they would not know whether the request has taken effect.
    private async Task<DataPlaneReply> SendAsync(DataPlaneRequest request)
    {
        using var timeout = new CancellationTokenSource(RequestTimeout);
        try
        {
            return await ExchangeAsync(request, timeout.Token);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            throw NoAnswer(error);
        }
    }

    private async Task<DataPlaneReply> ExchangeAsync(DataPlaneRequest request, CancellationToken cancellationToken)
    {
        await using NetworkStream stream = Connect();
        await stream.WriteAsync(DataPlaneFrames.Encode(request), cancellationToken);
        return Parse(await DataPlaneFrames.ReadAsync(stream, cancellationToken));
    }

    private NetworkStream Connect()
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.SendTimeout = socket.ReceiveTimeout = (int)RequestTimeout.TotalMilliseconds;
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (SocketException error)
        {
            socket.Dispose();
            throw NoAnswer(error);
        }
    }
}
