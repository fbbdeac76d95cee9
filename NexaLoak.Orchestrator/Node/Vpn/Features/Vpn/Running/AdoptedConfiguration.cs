using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>
/// Keeps an adopted engine's list of blocked addresses until the engine has to restart for another reason. A node that has restarted or
/// changed its role knows other servers than the node that wrote the list, which is no reason to disconnect users. Thread-safe.
/// </summary>
internal sealed class AdoptedConfiguration
{
    private readonly Lock _gate = new();
    private (string WithoutUsers, IReadOnlyList<string> Blocked)? _running;

    // What this node would have blocked when it first asked. Only voters that it learns of later cause a restart.
    private IReadOnlyList<string>? _knownAtStart;

    /// <summary>The tags of the inbounds without the PROXY protocol, and of the routes of probes that are missing.</summary>
    public IReadOnlyList<string> Omitted { get; set; } = [];

    /// <summary>The node has adopted an engine that runs by this configuration.</summary>
    public void OnAdopted(string configuration)
    {
        JsonObject root = UserLists.Read(configuration);
        Omitted =
        [
            .. root.Inbounds.Where(inbound => inbound.AcceptsProxyProtocol is null).Select(inbound => inbound.Tag),
            .. root.Objects("outbounds").Any(outbound => outbound.Text("tag") == ProbeRoute.Tag) ? (string[])[] : [ProbeRoute.Tag],
            .. ReserveDelay.IsIn(root) ? (string[])[] : [ReserveDelay.Tag],
        ];
        IReadOnlyList<string>? blocked = root
            .RoutingRules.Where(rule => rule.Text("outboundTag") == GuardedConfiguration.Blocked)
            .Select(rule => rule.List("ip"))
            .FirstOrDefault(addresses => addresses is not null);
        lock (_gate)
        {
            _running = blocked is null ? null : (UserLists.Without(configuration), blocked);
        }
    }

    /// <summary>The engine is about to start by this configuration.</summary>
    public void OnStarting(string configuration)
    {
        lock (_gate)
        {
            if (_running?.WithoutUsers != UserLists.Without(configuration))
            {
                _running = null;
            }
        }
    }

    /// <summary>The running configuration with the current users, if it differs in nothing that matters; otherwise <c>null</c>.</summary>
    /// <param name="wanted">The networks that a new configuration would block.</param>
    /// <param name="required">Those for which an engine is restarted.</param>
    /// <param name="own">Those that must always be blocked, such as this machine's.</param>
    /// <param name="merge">Creates the configuration that blocks the given networks.</param>
    public string? TryKeep(
        IReadOnlyList<string> wanted,
        IReadOnlyList<string> required,
        IReadOnlyList<string> own,
        Func<IReadOnlyList<string>, string> merge
    )
    {
        lock (_gate)
        {
            _knownAtStart ??= wanted;
            if (_running is not { } running || required.Except(_knownAtStart).Concat(own).Except(running.Blocked).Any())
            {
                return null;
            }

            string configuration = merge(running.Blocked);
            return UserLists.Without(configuration) == running.WithoutUsers ? configuration : null;
        }
    }
}
