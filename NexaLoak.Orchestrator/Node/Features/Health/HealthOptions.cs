using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>How nodes watch each other, and when one counts as crashed.</summary>
internal sealed record HealthOptions
{
    /// <summary>Time between two probes of a service port.</summary>
    public TimeSpan ProbeInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Longest wait for a service port to accept a connection.</summary>
    public TimeSpan ProbeTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Longest wait for an answer on an open connection. A V2Ray that hands on what is not for it (<c>fallbacks</c>) takes a second to close.
    /// </summary>
    public TimeSpan AnswerTimeout { get; init; } = TimeSpan.FromSeconds(2.5);

    /// <summary>
    /// How long a service that was up may go on as before once the services are configured anew: until it has tested the new configuration and started by it.
    /// </summary>
    public TimeSpan ReconfigurationTime { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Failed probes in a row after which a service is seen as down.</summary>
    public int ProbesUntilDown { get; init; } = 3;

    /// <summary>Successful probes in a row after which a service is seen as up.</summary>
    public int ProbesUntilUp { get; init; } = 2;

    /// <summary>Time without a Raft message after which the leader holds a node for unreachable. A new leader grants everybody twice this.</summary>
    public TimeSpan ContactTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a crashed node has to be reachable and to serve until it counts as healthy again. A lost service has to serve for as long, and for twice as
    /// long after each further loss within an hour.
    /// </summary>
    public TimeSpan RecoveryTime { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Longest that a lost service has to serve until its address returns, however often it was lost before.</summary>
    public TimeSpan MaxServiceRecoveryTime { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Time between two looks of the leader at the nodes.</summary>
    public TimeSpan JudgeInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>The settings of the end-to-end checks.</summary>
    public CheckOptions Checks { get; init; } = new();

    /// <summary>Reads section <c>detection</c> of the configuration.</summary>
    /// <exception cref="OperatorException">It can't be used.</exception>
    public static HealthOptions Read(SettingsSection section)
    {
        var defaults = new HealthOptions();
        HealthOptions options = defaults with
        {
            ContactTimeout = section.Milliseconds("contactTimeoutMs", 1_000, 600_000, defaults.ContactTimeout),
            ProbeInterval = section.Milliseconds("probeIntervalMs", 100, 60_000, defaults.ProbeInterval),
            ProbeTimeout = section.Milliseconds("probeTimeoutMs", 100, 60_000, defaults.ProbeTimeout),
            RecoveryTime = section.Milliseconds("recoveryMs", 100, 3_600_000, defaults.RecoveryTime),
            Checks = CheckOptions.Read(section),
        };
        section.Close();
        return options;
    }
}
