namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>What a scripted provider does wrong, once.</summary>
public enum CloudFault
{
    None,

    /// <summary>A list does not come.</summary>
    LosesList,

    /// <summary>The price does not come.</summary>
    LosesPrice,

    /// <summary>A server is not made, and nobody says so.</summary>
    LosesOrder,

    /// <summary>A server is made, and nobody says so.</summary>
    LosesServer,

    /// <summary>A server is made, nobody says so, and lists don't show it for a while.</summary>
    HidesServer,

    /// <summary>A server is deleted, and nobody says so.</summary>
    LosesDeletion,

    /// <summary>There are too many requests.</summary>
    IsBusy,

    /// <summary>The first place has no servers left.</summary>
    IsSoldOut,
}
