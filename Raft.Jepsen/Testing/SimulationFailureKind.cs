namespace Raft.Testing;

/// <summary>The kinds of failure that a <see cref="ClusterSimulation{TMachine}"/> reports.</summary>
public enum SimulationFailureKind
{
    /// <summary>The results depend on more than the commands: a clock, random numbers, static state or hash order.</summary>
    NondeterministicApply,

    /// <summary>An instance that was restored from a snapshot differs from the instance that was captured.</summary>
    IncompleteSnapshot,

    /// <summary>Two replicas disagree after the same commands, for example because of batch boundaries or a retry.</summary>
    DivergedReplicas,

    /// <summary>A client saw a reply or a state that the model, or the order of the calls, does not allow.</summary>
    NotLinearizable,

    /// <summary>The state machine, the query, the command generator or the model threw an exception.</summary>
    UnhandledException,

    /// <summary>The state machine changed the bytes of a command, which it shares with the log.</summary>
    ModifiedCommand,

    /// <summary>An on-disk state machine did not resume with the state that belongs to its stored position.</summary>
    IncorrectResume,

    /// <summary>A node stopped, or the cluster did not apply commands after the faults ended.</summary>
    NoProgress,

    /// <summary>A state breaks a rule of the state machine. See <see cref="Raft.Core.StateMachine.IStateRules"/>.</summary>
    BrokenRule,
}
