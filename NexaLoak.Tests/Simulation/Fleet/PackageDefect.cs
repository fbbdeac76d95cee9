namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>What a bad package does to a server.</summary>
internal enum PackageDefect
{
    None,
    DoesNotStart,
    ClosesPort,

    /// <summary>The port answers, and no request gets through.</summary>
    ServesNobody,

    /// <summary>The node runs, with a closed port and without contact to the fleet.</summary>
    ReachesNobody,
}
