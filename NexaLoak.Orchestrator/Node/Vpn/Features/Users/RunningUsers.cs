using System.Text.Json;
using System.Text.Json.Nodes;
using Grpc.Core;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Users;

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

    /// <summary>The users that the engine has; <c>null</c> after a failed update.</summary>
    public FleetUsers? Applied => _done;

    /// <summary>Which connections those users may keep; <c>null</c> before the first update.</summary>
    public KeptAccess? Access { get; private set; }

    /// <summary>The service runs by another configuration.</summary>
    public void LookAnew() => _done = null;

    /// <summary>Brings the service's users up to date.</summary>
    public async Task FollowAsync(FleetUsers users, CancellationToken stopping)
    {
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
            _root = known is null ? UserLists.Read(UserLists.ReadFile(host.File)) : _root;
            _listsOnline = EngineApi.ListsOnlineUsers(_root);
            UserSeat[][] inbounds = [.. UserSeat.In(_root).GroupBy(seat => seat.Inbound).Select(inbound => inbound.ToArray())];
            UserChange[] changes =
            [
                .. (known is null ? CompareWithFile(users, now) : users.AccessChangesSince(known, _doneAtUnixMs, now))
                    .SelectMany(user => user.Added is null ? Removals(inbounds, user.Label) : Additions(inbounds, user.Label, user.Added))

                    // In a long update, every user gets the first inbound before any gets a reserve.
                    .GroupBy(change => change.Inbound)
                    .SelectMany(inbound => inbound),
            ];
            var kept = new KeptAccess(_root, users, now);
            sessions.Keeps = connection => kept.Allows(connection.Label, connection.Inbound);
            Access = kept;
            if (changes.Length > 0)
            {
                await ChangeAsync(settings.EngineOf(_root), changes, file => UserLists.Write(file, _root, users.EnumerateServed(now)), stopping);
            }

            _file = FileVersion();
            (_done, _doneAtUnixMs, _doneUntilUnixMs) = (users, now, users.NextChange(now));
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

    private static IEnumerable<UserChange> Removals(UserSeat[][] inbounds, string label) =>
        inbounds.Select(inbound => new UserChange(inbound[0].Inbound, label, "", Seat: null));

    private static IEnumerable<UserChange> Additions(UserSeat[][] inbounds, string label, ServedUser user) =>
        from inbound in inbounds
        let seat = inbound.FirstOrDefault(seat => user.User.IsIn(seat.Group))
        where seat is not null
        select new UserChange(seat.Inbound, label, user.CredentialFor(seat.Protocol), seat.With(user.LinkSettings));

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

    private async Task ChangeAsync(EngineKind type, IReadOnlyList<UserChange> changes, Action<Stream> configuration, CancellationToken stopping)
    {
        foreach (UserChange added in changes.Where(change => change.Seat is not null))
        {
            sessions.Admit(added.Label);
        }

        // An update that keeps failing, as on a full disk, makes no progress by being repeated.
        bool isProgress = _unsaved.Count == 0;
        _unsaved.UnionWith(changes.Select(change => change.Label));
        int? toldRun = await TryTellAsync(type, changes, isProgress, stopping);
        try
        {
            await host.ConfigureAsync(configuration, stopping);
            _unsaved.Clear();
        }
        finally
        {
            if (toldRun is not null)
            {
                sessions.Revoke(changes.Where(change => change.Seat is null).Select(change => change.Label));
            }
        }

        LogChanged(changes.Count(change => change.Seat is not null), changes.Count(change => change.Seat is null));

        // An engine that has started meanwhile may have read the previous file.
        if (toldRun is null || (toldRun != service.Runs && await TryTellAsync(type, changes, isProgress, stopping) is null))
        {
            service.Restart();
        }
    }

    /// <returns>The engine's run that has all changes; <c>null</c> if the update has failed.</returns>
    private async Task<int?> TryTellAsync(EngineKind type, IReadOnlyList<UserChange> changes, bool isProgress, CancellationToken stopping)
    {
        long begun = time.GetTimestamp();
        for (bool isFirst = true; ; isFirst = false)
        {
            int run = service.Runs;
            try
            {
                await TellAsync(type, changes, isProgress, stopping);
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

    private async Task TellAsync(EngineKind type, IReadOnlyList<UserChange> changes, bool isProgress, CancellationToken stopping)
    {
        using var engine = new EngineUsers(type, site.UsersSocket);

        // Who changes seats leaves the old one first.
        foreach (IGrouping<bool, UserChange> kind in changes.GroupBy(change => change.Seat is not null).OrderBy(kind => kind.Key))
        {
            var parallel = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = stopping };
            await Parallel.ForEachAsync(kind, parallel, async (change, end) =>
            {
                await ApplyAsync(engine, change, end);
                if (isProgress)
                {
                    load.OnUserUpdated();
                }
            });
        }
    }

    // A failed update restarts the engine, which would make all users of an overloaded one reconnect.
    private async Task ApplyAsync(EngineUsers engine, UserChange change, CancellationToken cancellationToken)
    {
        long begun = time.GetTimestamp();
        try
        {
            await engine.ApplyAsync(change, cancellationToken);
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
