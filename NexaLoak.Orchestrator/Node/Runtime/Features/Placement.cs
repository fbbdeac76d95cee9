namespace NexaLoak.Orchestrator.Features;

/// <summary>Where a <see cref="Controller"/> runs.</summary>
internal enum Placement
{
    /// <summary>On voters and exit nodes.</summary>
    EveryNode,

    /// <summary>On every voter.</summary>
    Voters,

    /// <summary>On every exit node.</summary>
    ExitNodes,

    /// <summary>On the voter that leads.</summary>
    Leader,
}
