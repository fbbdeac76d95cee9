namespace NexaLoak.Orchestrator.Providers.Clouds;

/// <summary>What kind of failure a provider reported, and so what helps.</summary>
internal enum CloudFailure
{
    /// <summary>Not reached, a server error, or no readable answer: nobody knows what was done. List, then try again.</summary>
    Transient,

    /// <summary>Too many requests, or another change is under way: nothing was done. Wait.</summary>
    Busy,

    /// <summary>There are no such servers in this place at the moment: another place may have some.</summary>
    SoldOut,

    /// <summary>The account may not have more: only the provider can help.</summary>
    Quota,

    /// <summary>The token is wrong or lacks a right: only the operator can help.</summary>
    Unauthorized,

    /// <summary>The provider refuses the request itself, such as a size that he does not have.</summary>
    Invalid,
}
