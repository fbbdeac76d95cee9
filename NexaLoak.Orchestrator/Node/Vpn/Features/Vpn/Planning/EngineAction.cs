namespace NexaLoak.Orchestrator.Features.Vpn.Planning;

/// <summary>The next step for this server's engine.</summary>
internal enum EngineAction
{
    /// <summary>Wait for a change, or for the next retry.</summary>
    Wait,

    /// <summary>The same, after recording that the engine has the wanted config.</summary>
    Keep,

    /// <summary>Update the users of the running engine.</summary>
    UpdateUsers,

    /// <summary>Restart at once, because the engine has missed a change of its users.</summary>
    RestartForUsers,

    /// <summary>Begin the drain before an operator's restart. Other steps continue meanwhile.</summary>
    Drain,

    /// <summary>Carry out the operator's restart.</summary>
    Restart,

    /// <summary>Restart with the wanted config, on trial.</summary>
    TryConfig,

    /// <summary>Restart with another version, on trial.</summary>
    TryVersion,

    /// <summary>Return to the stable config and version, because the rollout's candidate has failed its checks here.</summary>
    RevertCandidate,

    /// <summary>Return to the config from before a trial.</summary>
    RevertConfig,

    /// <summary>Return to the stable version. That has no trial, because one crash would bring the rejected version back.</summary>
    RevertVersion,
}
