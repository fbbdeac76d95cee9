using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo.Events;

/// <summary>A node's process ended, and its server's VPN service with it.</summary>
/// <param name="Node">Name of the node.</param>
/// <param name="Pid">Process id that it had.</param>
/// <param name="By"><c>scenario</c> or <c>outside</c>.</param>
/// <param name="ExitCode">Its exit code, or 128 plus the number of the signal that ended it.</param>
internal sealed record KilledEvent(string Node, int Pid, string By, int ExitCode) : DemoEvent
{
    public const string Scenario = "scenario";
    public const string Outside = "outside";

    /// <inheritdoc/>
    public override string ToString() => By == Scenario
        ? $"{Node} (pid {Pid}) was killed, by the scenario"
        : $"{Node} (pid {Pid}) ended with {ExitStatus.Describe(ExitCode)}";
}
