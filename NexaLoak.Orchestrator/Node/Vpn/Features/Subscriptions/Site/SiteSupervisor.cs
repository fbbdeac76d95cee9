using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Threading.Channels;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>
/// Runs the site while the engine's config uses it. REALITY needs its target for every handshake, so the site is a process beside the
/// engine: in the data plane it outlives the node, and its visitors never take the node's threads or memory.
/// </summary>
/// <param name="server">This server.</param>
/// <param name="host">Has the engine's config.</param>
/// <param name="launcher">Starts the site if there is no data plane.</param>
/// <param name="dataPlane">The data plane; <c>null</c> for none.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The log.</param>
internal sealed partial class SiteSupervisor(
    VpnSite server,
    IServiceHost host,
    ChildLauncher launcher,
    DataPlaneClient? dataPlane,
    TimeProvider time,
    ILogger<SiteSupervisor> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CertificateTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(10);

    private readonly DateTime _programVersion = File.GetLastWriteTimeUtc(ThisProgram.Command[^1]);
    private readonly SemaphoreSlim _gate = new(1);
    private readonly CancellationTokenSource _watching = new();
    private readonly Channel<bool> _changed = Channel.CreateBounded<bool>(1);
    private volatile SiteProcess? _process;
    private volatile string _httpSocket = "";
    private bool _hasLookedForLeftover;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Continuous;

    /// <summary>
    /// Restarts the site before the engine starts: Xray measures its target then.
    /// A failure does not hold the engine back; the controller retries and reports it.
    /// </summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ApplyAsync(restarts: true, cancellationToken);
        }
        catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException or JsonException)
        {
            LogNotStarted(error.Message);
        }

        _changed.Writer.TryWrite(true);
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _gate.Dispose();
        _watching.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        _changed.Reader.TryRead(out _);
        SiteProcess? process = await ApplyAsync(restarts: false, cancellationToken);
        using var round = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task changed = _changed.Reader.WaitToReadAsync(round.Token).AsTask();
        Task? hang = process is null ? null : SiteLiveness.WaitForHangAsync(_httpSocket, Time, round.Token);
        await Task.WhenAny(changed, process?.Exited ?? changed, hang ?? changed);
        await round.CancelAsync();
        cancellationToken.ThrowIfCancellationRequested();
        if (process is { Exited.IsCompleted: true } && ReferenceEquals(process, _process))
        {
            string reason = await process.Exited;
            if (!IsStable(process))
            {
                throw new OperatorException($"The site has exited: {reason}");
            }

            LogExited(reason);
        }
        else if (hang is { IsCompleted: true, IsCanceled: false })
        {
            await hang;
            LogHung();
            await ApplyAsync(restarts: true, cancellationToken);
        }
    }

    /// <inheritdoc/>
    protected override async Task ShutDownAsync()
    {
        await _watching.CancelAsync();
        if (dataPlane is null)
        {
            await StopProcessAsync();
        }
    }

    private bool IsStable(SiteProcess process) => Time.GetElapsedTime(process.StartedAt) > StableAfter;

    private async Task<SiteProcess?> ApplyAsync(bool restarts, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            await AdoptAsync();
            SiteSettings? wanted = File.Exists(host.File) ? SiteSettings.In(UserLists.ReadFile(host.File)) : null;
            if (wanted is null)
            {
                await StopProcessAsync();
                return null;
            }

            _httpSocket = wanted.HttpSocket;
            string label = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{_programVersion.Ticks} {wanted.ToJson()}")));
            if (_process is not { Exited.IsCompleted: false } running || running.Label != label || (restarts && IsStable(running)))
            {
                await StartProcessAsync(wanted, label, cancellationToken);
            }

            return _process;
        }
        finally
        {
            _gate.Release();
        }
    }

    private async Task AdoptAsync()
    {
        if (!_hasLookedForLeftover && dataPlane is not null && await dataPlane.DescribeAsync(DataPlaneClient.Site) is { Pid: > 0 } left)
        {
            _process = SiteProcess.Of(dataPlane, left.IsRunning ? left.Label : "", Time.GetTimestamp(), _watching.Token);
        }

        _hasLookedForLeftover = true;
    }

    private async Task StartProcessAsync(SiteSettings settings, string label, CancellationToken cancellationToken)
    {
        // After a reboot the node is still restoring the file.
        if (!await WaitAsync(() => settings.CertificateFiles().All(File.Exists), CertificateTimeout, cancellationToken))
        {
            throw new OperatorException("The site cannot start until this server has the domain's certificate.");
        }

        string file = Path.Combine(server.RuntimeDirectory, "site.json");
        PrivateFile.CreateFolder(server.RuntimeDirectory);
        PrivateFile.Replace(file, settings.ToJson());
        await StopProcessAsync();
        SiteProcess process = await LaunchAsync([.. ThisProgram.Command, "site", file], label);
        _process = process;
        if (!await WaitAsync(() => process.Exited.IsCompleted || Accepts(settings.HttpSocket), StartTimeout, cancellationToken))
        {
            await StopProcessAsync();
            throw new OperatorException($"The site did not start within {StartTimeout.TotalSeconds:0} s. Check the server's load.");
        }

        if (process.Exited.IsCompleted)
        {
            throw new OperatorException($"The site has exited: {await process.Exited}");
        }

        LogStarted();
    }

    private async Task<SiteProcess> LaunchAsync(string[] command, string label)
    {
        if (dataPlane is not null)
        {
            await dataPlane.StartAsync(DataPlaneClient.Site, command, label);
            return SiteProcess.Of(dataPlane, label, Time.GetTimestamp(), _watching.Token);
        }

        ChildProcess child = await launcher.StartAsync("The site", command);
        child.Said += LogOutput;
        return SiteProcess.Of(child, label, Time.GetTimestamp());
    }

    private Task StopProcessAsync() => Interlocked.Exchange(ref _process, null)?.StopAsync() ?? Task.CompletedTask;

    private async Task<bool> WaitAsync(Func<bool> holds, TimeSpan timeout, CancellationToken cancellationToken)
    {
        long begun = Time.GetTimestamp();
        while (!holds())
        {
            if (Time.GetElapsedTime(begun) > timeout)
            {
                return false;
            }

            await Task.Delay(PollInterval, Time, cancellationToken);
        }

        return true;
    }

    private static bool Accepts(string path)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    [LoggerMessage(LogLevel.Information, "The site is running.")]
    private partial void LogStarted();

    [LoggerMessage(LogLevel.Error, "The engine starts without the site: {Reason}")]
    private partial void LogNotStarted(string reason);

    [LoggerMessage(LogLevel.Warning, "The site has exited; restarting it: {Reason}")]
    private partial void LogExited(string reason);

    [LoggerMessage(LogLevel.Warning, "The site does not answer; restarting it.")]
    private partial void LogHung();

    [LoggerMessage(LogLevel.Warning, "The site: {Line}")]
    private partial void LogOutput(string line);
}
