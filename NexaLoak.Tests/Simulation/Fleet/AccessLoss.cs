namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>What a change can take from a user.</summary>
internal enum AccessLoss
{
    /// <summary>No link works, and the subscription URL gives none that does.</summary>
    Everything,

    /// <summary>No link works until the app updates its subscription.</summary>
    Links,

    /// <summary>The subscription URL no longer answers.</summary>
    Subscription,
}
