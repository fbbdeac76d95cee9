namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>The calls of clients and the operator that are under way, and their deadlines.</summary>
internal sealed class NodeCalls(NodeWorld world)
{
    /// <summary>
    /// Five election timeouts to find a leader, ten seconds on one that is stalled, the client's retries, and some slack.
    /// </summary>
    public static readonly long Deadline =
        (5 * NodePlan.MaxElectionTimeout) + (12 * NodeWorld.Second) + (long)NodeHost.RetryFor.TotalMicroseconds;

    private readonly List<Call> _calls = [];

    public bool IsIdle => _calls.TrueForAll(static call => call.HasEnded);

    /// <param name="name">The kind of call, for the report.</param>
    /// <param name="process">Its pauses do not count.</param>
    /// <param name="task">Must not fail.</param>
    /// <param name="limit">Microseconds; <c>null</c> for <see cref="Deadline"/>.</param>
    public void Track(string name, RunningNode process, Task task, long? limit = null) =>
        _calls.Add(new Call(name, process, task, process.Clock.RunningTime, limit ?? Deadline));

    /// <summary>Rethrows what a call did not expect, and finds those past their deadline.</summary>
    public void Check()
    {
        foreach (Call call in _calls)
        {
            if (call.Task.IsCompleted)
            {
                call.Task.GetAwaiter().GetResult();
            }
            else if (!call.HasEnded && call.Process.Clock.RunningTime - call.Began > call.Limit)
            {
                world.Violate(
                    "N6 every call ends",
                    $"{call.Name} on node {call.Process.Node.Id} has waited for {NodeWorld.Seconds(call.Limit)} s"
                );
            }
        }

        _calls.RemoveAll(static call => call.HasEnded);
    }

    private sealed record Call(string Name, RunningNode Process, Task Task, long Began, long Limit)
    {
        public bool HasEnded => Task.IsCompleted || Process.HasEnded;
    }
}
