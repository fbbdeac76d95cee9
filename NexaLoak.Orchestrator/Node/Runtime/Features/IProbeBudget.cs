using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Features;

/// <summary>
/// Limits the probes of servers with a third-party REALITY target. Their engines open a connection to that site for each one that they
/// accept, and a site that blocks a server for it locks out all its users. Thread-safe.
/// </summary>
internal interface IProbeBudget
{
    /// <summary>
    /// The shortest time between two connections by one prober of a healthy server; zero for no limit. The probers are the server's own
    /// end-to-end check and the watcher of each relay to it.
    /// </summary>
    TimeSpan IntervalOf(FleetData fleet, string server);
}
