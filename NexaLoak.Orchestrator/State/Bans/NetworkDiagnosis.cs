using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>What the observers in one network have found.</summary>
/// <param name="Network">The network.</param>
/// <param name="Observers">The observers there that have reported lately.</param>
/// <param name="Outage">Shutdown or unknown if the outside is not reached. The results for servers are then from before.</param>
/// <param name="Servers">The result for each tested server, by name.</param>
internal sealed record NetworkDiagnosis(
    string Network,
    IReadOnlyList<Observer> Observers,
    BlockCause Outage,
    IReadOnlyDictionary<string, NetworkDiagnosis.Result> Servers
)
{
    /// <summary>The network's country; empty if that is not known.</summary>
    public string Country { get; init; } = "";

    /// <summary>Whether the outside is reachable, but none of the working servers is.</summary>
    public bool IsCutOff { get; init; }

    /// <summary>Whether the results for servers are up to date.</summary>
    public bool IsCurrent => Observers.Count > 0 && Outage == BlockCause.None;

    /// <summary>How the network reaches one server.</summary>
    /// <param name="Cause">Why it does not; none if it does.</param>
    /// <param name="Reach">The deciding observer's rounds.</param>
    internal sealed record Result(BlockCause Cause, Reach Reach)
    {
        /// <summary>Whether enough rounds have failed to act on the cause.</summary>
        public bool IsBlocked => Cause != BlockCause.None && Reach.IsCut;
    }
}
