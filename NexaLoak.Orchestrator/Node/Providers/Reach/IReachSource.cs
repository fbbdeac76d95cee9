namespace NexaLoak.Orchestrator.Providers.Reach;

/// <summary>A place outside the fleet, or a service with many, that tries whether users there reach the servers.</summary>
internal interface IReachSource
{
    /// <summary>Its name, which the operator gave it.</summary>
    string Name { get; }

    /// <summary>What kind of source it is, such as <c>url</c>. Those of one kind try the same things.</summary>
    string Kind { get; }

    /// <summary>Whether it loads a target's page under the target's name. Otherwise it only connects.</summary>
    bool LoadsPage => false;

    /// <summary>
    /// Tries all servers once. Whatever goes wrong on the way there makes a sight unknown, never bad: what the source says is learned, and its silence teaches nothing.
    /// </summary>
    /// <returns>The rounds and what went wrong; <c>null</c> while the service has asked for a pause.</returns>
    Task<ReachResult?> LookAsync(IReadOnlyList<ReachTarget> servers, CancellationToken cancellationToken);
}
