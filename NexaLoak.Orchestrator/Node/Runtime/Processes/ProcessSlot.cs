using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>The one process of a program, as a child of the node or in the data plane. Not thread-safe.</summary>
/// <param name="title">The program's name at the start of a sentence.</param>
/// <param name="launcher">Starts a child.</param>
/// <param name="dataPlane">The data plane; <c>null</c> to run a child.</param>
/// <param name="name">The program's name in the data plane.</param>
internal sealed class ProcessSlot(string title, ChildLauncher launcher, DataPlaneClient? dataPlane = null, string name = "") : IProcessSlot
{
    private ChildProcess? _child;
    private string? _runningLabel;
    private bool _hasLookedForLeftover;

    /// <inheritdoc/>
    public int Pid { get; private set; }

    /// <inheritdoc/>
    public CpuTime ReadCpuTime() => CpuTime.Of(Pid);

    /// <inheritdoc/>
    public async Task<bool> RunsWithAsync(string settings)
    {
        await AdoptAsync();
        return _runningLabel == LabelOf(settings);
    }

    /// <inheritdoc/>
    public async Task StartAsync(IReadOnlyList<string> command, ProgramFiles files, string settings, Action<string>? onOutput = null)
    {
        await StopAsync();
        if (dataPlane is null)
        {
            _child = await launcher.StartAsync(title, command);
            _child.Said += onOutput;
            Pid = _child.Pid;
        }
        else
        {
            Pid = await dataPlane.StartAsync(name, command, LabelOf(settings), files);
        }

        _runningLabel = LabelOf(settings);
    }

    /// <inheritdoc/>
    public async Task StopAsync()
    {
        await AdoptAsync();
        _runningLabel = null;
        if (Pid > 0)
        {
            await (dataPlane?.StopAsync(name) ?? ReleaseAsync());
            Pid = 0;
        }
    }

    /// <inheritdoc/>
    public Task ReleaseAsync() => _child?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    /// <inheritdoc/>
    public async Task<string> WaitForExitAsync(CancellationToken cancellationToken)
    {
        string reason = dataPlane is null
            ? Describe(await _child!.Exited.WaitAsync(cancellationToken), new ProgramOutcome(false, _child.LastLines).LastLine)
            : await dataPlane.WaitForExitAsync(name, cancellationToken) switch
            {
                { IsStopping: true } => ProcessSupervisor.StoppedOnPurpose,
                { Pid: > 0 } exit => Describe(exit.ExitCode, exit.LastLine),
                _ => $"It stopped together with {DataPlaneClient.Unit}.",
            };
        _runningLabel = null;
        return reason;
    }

    /// <inheritdoc/>
    public int EndConnections(IReadOnlySet<ulong> sockets) =>
        dataPlane
            ?.Send(
                new DataPlaneRequest
                {
                    Action = DataPlaneAction.EndConnections,
                    Program = name,
                    Sockets = { sockets },
                }
            )
            .EndedConnections ?? EngineSockets.Break(Pid, sockets);

    /// <inheritdoc/>
    public async Task<string> AskAsync(string socket, string line, CancellationToken cancellationToken)
    {
        using var connection = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await connection.ConnectAsync(new UnixDomainSocketEndPoint(socket), cancellationToken);
        await using var stream = new NetworkStream(connection);
        if (line.Length > 0)
        {
            await stream.WriteAsync(Encoding.ASCII.GetBytes($"{line}\n"), cancellationToken);
        }
        else
        {
            connection.Shutdown(SocketShutdown.Send);
        }

        using var reader = new StreamReader(stream, Encoding.ASCII);
        return (await reader.ReadToEndAsync(cancellationToken)).Trim();
    }

    private static string Describe(int code, string lastLine) => $"It ended with {ExitStatus.Describe(code)}: {lastLine}";

    private static string LabelOf(string settings) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(settings)));

    private async Task AdoptAsync()
    {
        if (!_hasLookedForLeftover && dataPlane is not null && await dataPlane.DescribeAsync(name) is { Pid: > 0 } left)
        {
            (Pid, _runningLabel) = (left.Pid, left.IsRunning ? left.Label : null);
        }

        _hasLookedForLeftover = true;
    }
}
