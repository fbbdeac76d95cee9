namespace Raft.Core.StateMachine;

/// <summary>A versioned state machine that can apply a command with fields that it does not know.</summary>
internal interface ILenientVersions
{
    /// <summary>
    /// Like <see cref="IVersionedStateMachine.GetRequiredVersion"/>, but ignores unknown fields, because a newer node writes its new fields
    /// also where they are unset.
    /// </summary>
    int GetVersionToApply(ReadOnlySpan<byte> command);

    /// <inheritdoc cref="MissingOffsets.For"/>
    MissingOffsets? CreateMissingOffsets();

    /// <summary>What is unknown or malformed in a command; <c>null</c> if nothing is.</summary>
    string? FindReadError(ReadOnlySpan<byte> command);
}
