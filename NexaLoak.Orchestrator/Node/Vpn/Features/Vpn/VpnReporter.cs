using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Keeps the newest <see cref="VpnReport"/>. Thread-safe.</summary>
internal sealed class VpnReporter(VpnSettings settings, DataPlaneLocator? dataPlane = null) : IVpnReporter
{
    private readonly Lock _gate = new();
    private VpnServiceState _state = settings.Run is VpnRun.Elsewhere ? VpnServiceState.Elsewhere : VpnServiceState.Unconfigured;
    private string _engine = "";
    private string _processError = "";
    private string _documentError = "";
    private ulong _version;
    private bool? _acceptsUsers;
    private (long UnixMs, string Reason)? _lastCrash;

    /// <inheritdoc/>
    public VpnReport Report
    {
        get
        {
            lock (_gate)
            {
                return new VpnReport(_state, _engine, _version, _processError, _documentError)
                {
                    AcceptsUsers = _acceptsUsers,
                    HostError = dataPlane?.Client?.Trouble is { Length: > 0 } trouble ? trouble : FileLimitError,
                    LastCrash = _lastCrash,
                    RestartError = RestartError,
                    RecentExit = RecentExit,
                    IgnoredSetting = settings.Run is VpnRun.Child ? EngineMemory.Warning : "",
                };
            }
        }
    }

    /// <summary>The last attempt to apply a template and certificate; <c>null</c> before the first.</summary>
    public ConfigAttempt? Attempt
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The fleet's users as the engine has them; <c>null</c> while that is not known.</summary>
    public FleetUsers? Users
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The REALITY keys that the engine has from files; <c>null</c> until a template has been applied.</summary>
    public LocalKeys? LocalKeys
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>That the engine is running out of file descriptors; empty if it is not.</summary>
    public string FileLimitError
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = "";

    /// <inheritdoc cref="VpnReport.RestartError"/>
    public string RestartError
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = "";

    /// <inheritdoc cref="VpnReport.RecentExit"/>
    public string RecentExit { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = "";

    /// <summary>The process runs.</summary>
    public void OnRunning()
    {
        lock (_gate)
        {
            (_state, _processError) = (VpnServiceState.Running, "");
        }
    }

    /// <summary>The process has ended, or could not be started.</summary>
    public void OnStopped(string why)
    {
        lock (_gate)
        {
            (_state, _processError) = (VpnServiceState.Stopped, FleetRules.ToText(why));
        }
    }

    /// <summary>A running engine has ended unexpectedly.</summary>
    public void OnCrashed(DateTimeOffset at, string reason)
    {
        lock (_gate)
        {
            _lastCrash = (at.ToUnixTimeMilliseconds(), FleetRules.ToText(reason));
        }
    }

    /// <summary>The service has taken in a document.</summary>
    public void OnAccepted(ulong version, string engine)
    {
        lock (_gate)
        {
            (_version, _engine, _documentError) = (version, engine, "");
        }
    }

    /// <summary>Records whether the engine's inbounds, which accept these groups, accept any of the active users.</summary>
    public void OnUsers(IReadOnlyList<string> groups, IEnumerable<FleetUser> active)
    {
        bool? accepts = active.Any(user => groups.Any(user.IsIn)) ? true : active.Any() ? false : null;
        lock (_gate)
        {
            _acceptsUsers = accepts;
        }
    }

    /// <summary>The service goes on without the newest document. An empty reason withdraws the refusal.</summary>
    public void OnRefused(string why)
    {
        lock (_gate)
        {
            _documentError = FleetRules.ToText(why);
        }
    }
}
