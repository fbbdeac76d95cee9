using System.Text.Json;
using System.Text.Json.Nodes;
using Grpc.Core;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn.Accounts;

/// <summary>Lets users into a service that runs, and out of it, without a restart: that would cut all others off.</summary>
internal sealed partial class RunningUsers(
    VpnSettings settings, VpnSite site, IServiceHost host, EngineSupervisor service, OpenSessions sessions, EngineLoad load,
    TimeProvider time, ILogger<RunningUsers> logger)
{
    // The engine takes one a call. Many on their way together cost both sides a fraction of what they do one by one.
    private const int AtOnce = 64;

    private static readonly TimeSpan OverloadedTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);

    // The labels that were changed in the engine, but not in its file: on a full disk, the file no longer shows what the engine has.
    private readonly HashSet<string> _unsaved = new(StringComparer.Ordinal);

    private FleetUsers? _done;
    private long _doneAtUnixMs;
    private long _doneUntilUnixMs;
    private (DateTime Written, long Length) _file;
    private JsonObject _root = [];
    private string _told = "";
    private volatile bool _listsOnline;

    /// <summary>Connects to the engine's user API at a Unix socket.</summary>
    public Func<EngineKind, string, IEngineUsers> Connect { private get; set; } = (kind, socket) => new EngineUsers(kind, socket);

    /// <summary>The users that the engine has; <c>null</c> after a failed update.</summary>
    public FleetUsers? Applied => _done;

    /// <summary>Which connections those users may keep; <c>null</c> before the first update.</summary>
    public KeptAccess? Access { get; private set; }

    /// <summary>Whether the engine has missed a change that its config file has. The caller restarts it, and resets this.</summary>
    public bool NeedsRestart { get; set; }

    /// <summary>The service runs by another configuration.</summary>
    public void LookAnew() => _done = null;

    /// <summary>Brings the service's users up to date.</summary>
    public Task FollowAsync(FleetUsers users, CancellationToken stopping) => FollowAsync(() => users, stopping);

    /// <summary>The same for users that may change during a long update.</summary>
    public async Task FollowAsync(Func<FleetUsers> latest, CancellationToken stopping)
    {
        FleetUsers users = latest();
        long now = time.GetUtcNow().ToUnixTimeMilliseconds();
        bool isCurrent = ReferenceEquals(users, _done) && now >= _doneAtUnixMs && now < _doneUntilUnixMs;
        if (site.UsersSocket.Length == 0 || !File.Exists(host.File) || isCurrent)
        {
            return;
        }

        try
        {
            // After a failure, or a change of the file by anything else, only the file tells whom the engine has.
            FleetUsers? known = _file == FileVersion() ? _done : null;
            _done = null;
            _root = known is null ? UserLists.Read(ConfigFile.Read(host.File)) : _root;
            _listsOnline = EngineApi.ListsOnlineUsers(_root);
            var update = new UserUpdate(_root);

            // An update that keeps failing, as on a full disk, makes no progress by being repeated.
            bool isProgress = _unsaved.Count == 0;
            Extend(update, users, now, known is null ? CompareWithFile(users, now) : users.AccessChangesSince(known, _doneAtUnixMs, now));
            if (update.Changes.Count > 0)
            {
                await ChangeAsync(update, latest, isProgress, stopping);
            }

            _file = FileVersion();
            (_done, _doneAtUnixMs, _doneUntilUnixMs) = (update.Users, update.AtUnixMs, update.Users.NextChange(update.AtUnixMs));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException or InvalidOperationException or OperatorException)
        {
            // The next look comes by itself. A new document writes the file anew.
            if (error.Message != _told)
            {
                _told = error.Message;
                LogNotChanged(host.File, error.Message);
            }
        }
        finally
        {
            load.OnUpdateEnded();
        }
    }

    /// <summary>The users who have open requests; none unless the config has Hysteria2. Thread-safe.</summary>
    /// <exception cref="RpcException">The engine does not answer.</exception>
    public async Task<IReadOnlyList<OnlineUser>> ListOnlineAsync(CancellationToken cancellationToken)
    {
        if (!_listsOnline)
        {
            return [];
        }

        using var engine = new EngineUsers(EngineKind.Xray, site.UsersSocket);
        return await engine.ListOnlineAsync(cancellationToken);
    }

    private (DateTime, long) FileVersion() => (File.GetLastWriteTimeUtc(host.File), new FileInfo(host.File).Length);

    private IEnumerable<(string Label, ServedUser? Added)> CompareWithFile(FleetUsers users, long nowUnixMs)
    {
        HashSet<string> present = [.. UserLists.LabelsIn(File.ReadLines(host.File)), .. _unsaved];
        foreach ((string label, ServedUser user) in users.EnumerateServed(nowUnixMs))
        {
            if (!present.Remove(label) || _unsaved.Contains(label))
            {
                yield return (label, user);
            }
        }

        foreach (string label in present)
        {
            yield return (label, null);
        }
    }

    private void Extend(UserUpdate update, FleetUsers users, long nowUnixMs, IEnumerable<(string Label, ServedUser? Added)> differences)
    {
        UserChange[] changes = update.Add(users, nowUnixMs, differences);
        var kept = new KeptAccess(_root, users, nowUnixMs);
        sessions.Keeps = connection => kept.Allows(connection.Label, connection.Inbound);
        Access = kept;
        foreach (UserChange added in changes.Where(change => change.Seat is not null))
        {
            sessions.Admit(added.Label);
        }

        _unsaved.UnionWith(changes.Select(change => change.Label));
    }

    private async Task ChangeAsync(UserUpdate update, Func<FleetUsers> latest, bool isProgress, CancellationToken stopping)
    {
        int? toldRun = await TryTellAsync(update, latest, isProgress, stopping);
        try
        {
            await host.ConfigureAsync(file => ConfigFile.Write(file, _root, update.Users.EnumerateServed(update.AtUnixMs)), stopping);
            _unsaved.Clear();
        }
        finally
        {
            if (toldRun is not null)
            {
                sessions.Revoke(update.RemovedLabels);
            }
        }

        LogChanged(update.AddedLabels.Count(), update.RemovedLabels.Count());

        // An engine that has started meanwhile may have read the previous file. Newer changes would not be in this one, so they wait.
        NeedsRestart |=
            toldRun is null || (toldRun != service.Runs && await TryTellAsync(update, latest: null, isProgress, stopping) is null);
    }

    /// <returns>The engine's run that has all changes; <c>null</c> if the update has failed.</returns>
    private async Task<int?> TryTellAsync(UserUpdate update, Func<FleetUsers>? latest, bool isProgress, CancellationToken stopping)
    {
        long begun = time.GetTimestamp();
        for (bool isFirst = true; ; isFirst = false)
        {
            int run = service.Runs;
            try
            {
                await TellAsync(update, latest, isProgress, stopping);
                return run;
            }
            catch (RpcException error)
            {
                stopping.ThrowIfCancellationRequested();
                bool isRefused = error.StatusCode is StatusCode.Unknown or StatusCode.Unimplemented;
                if (!isRefused && service.IsStarting && time.GetElapsedTime(begun) < OverloadedTimeout)
                {
                    // Restarting an engine that is still starting would make the next update fail too.
                    await Task.Delay(RetryDelay, time, stopping);
                }
                else if (isRefused || !isFirst || error.StatusCode is StatusCode.DeadlineExceeded)
                {
                    LogNotTold(RpcErrors.Describe(error));
                    return null;
                }
            }
        }
    }

    private async Task TellAsync(UserUpdate update, Func<FleetUsers>? latest, bool isProgress, CancellationToken stopping)
    {
        using IEngineUsers engine = Connect(settings.EngineOf(_root), site.UsersSocket);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = stopping };
        update.Rewind();
        while (update.TakeBatch() is [var first, ..] batch)
        {
            await Parallel.ForEachAsync(batch, parallel, async (change, end) =>
            {
                await ApplyAsync(engine, change, end);
                if (isProgress)
                {
                    load.OnUserUpdated();
                }
            });

            // Removing thousands of users from all inbounds takes minutes on a slow server, and their connections must not wait for that.
            if (first.Seat is null && update.HasSeveralBatches)
            {
                sessions.MarkRevoked(batch.Select(change => change.Label));
            }

            // A short rest is finished first, so that a stream of changes cannot keep the file from being saved.
            if (update.HasSeveralBatches && latest is not null)
            {
                if (first.Seat is null && update.Next is { Seat: not null })
                {
                    sessions.Revoke(update.RemovedLabels);
                }

                (FleetUsers users, long now) = (latest(), time.GetUtcNow().ToUnixTimeMilliseconds());
                Extend(update, users, now, users.AccessChangesSince(update.Users, update.AtUnixMs, now));
            }
        }
    }

    // A failed update restarts the engine, which would make all users of an overloaded one reconnect.
    private async Task ApplyAsync(IEngineUsers engine, UserChange change, CancellationToken cancellationToken)
    {
        long begun = time.GetTimestamp();
        try
        {
            await engine.ApplyAsync(change, EngineUsers.CallTimeout, cancellationToken);
        }
        catch (RpcException) when (time.GetElapsedTime(begun) >= EngineUsers.CallTimeout / 2)
        {
            // An expired deadline has several status codes. If the engine has just accepted other changes, this process may have stalled.
            if (!await load.MeasureAsync(cancellationToken) && !load.HasUpdatedRecently)
            {
                throw;
            }

            await engine.ApplyAsync(change, load.IsOverloaded ? OverloadedTimeout : EngineUsers.CallTimeout, cancellationToken);
        }
    }

    [LoggerMessage(LogLevel.Information, "Updated VPN users: {Added} added, {Removed} removed.")]
    private partial void LogChanged(int added, int removed);

    [LoggerMessage(LogLevel.Error, "Failed to update the VPN users, because {File} can't be changed: {Reason}")]
    private partial void LogNotChanged(string file, string reason);

    [LoggerMessage(LogLevel.Warning, "Restarting the VPN service to update its users, because the live update failed: {Reason}")]
    private partial void LogNotTold(string reason);
}
