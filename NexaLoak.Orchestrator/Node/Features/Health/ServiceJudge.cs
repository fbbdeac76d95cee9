using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>Decides which VPN services are lost while their nodes live, and when one is back: a pure function.</summary>
internal static class ServiceJudge
{
    // A machine that crashed as a whole has been silent for most of the time that three probes took: its loss is one incident, the crash.
    private const int PartOfContactTimeout = 3;

    /// <summary>The verdict on a service, or <c>null</c> when it stands as it is.</summary>
    /// <param name="sighting">The node as the leader sees it.</param>
    /// <param name="known">The verdict so far.</param>
    /// <param name="servedFor">How long most observers have been answered without a break.</param>
    /// <param name="options">The times that matter.</param>
    public static JudgeService? Judge(NodeSighting sighting, ServiceVerdict known, TimeSpan servedFor, HealthOptions options)
    {
        bool isAlive = sighting.Node.Health != NodeHealth.Crashed && sighting.SilentFor < options.ContactTimeout / PartOfContactTimeout;
        bool changes = known.IsDown
            ? sighting.IsServing && servedFor >= TimeToServe(known.Losses, options)
            : (sighting.Service == ServiceState.Down && isAlive) || (sighting.HasFault && sighting.Node.Health != NodeHealth.Crashed);
        return changes ? new JudgeService { Name = sighting.Node.Name, IsDown = !known.IsDown } : null;
    }

    /// <summary>How long a service has to serve until it counts as restored: a service that comes and goes has to prove itself for longer each time.</summary>
    /// <param name="losses">How often it was lost lately, from 1.</param>
    /// <param name="options">The shortest and the longest time.</param>
    public static TimeSpan TimeToServe(uint losses, HealthOptions options)
    {
        TimeSpan longest = options.RecoveryTime > options.MaxServiceRecoveryTime ? options.RecoveryTime : options.MaxServiceRecoveryTime;
        double factor = Math.Pow(2, Math.Max(losses, 1) - 1d);
        return factor >= longest / options.RecoveryTime ? longest : options.RecoveryTime * factor;
    }
}
