using Raft.Core.Consensus;

namespace Raft.Core.Node;

/// <summary>A proposal was refused because of a limit or its version. It was certainly not applied.</summary>
public sealed class ProposalDroppedException : Exception
{
    /// <summary>Creates the exception.</summary>
    public ProposalDroppedException(ProposalStatus reason)
        : base($"The proposal was dropped: {reason}.")
        => Reason = reason;

    /// <summary>Creates the exception with an explanation that is appended to the message.</summary>
    public ProposalDroppedException(ProposalStatus reason, string explanation)
        : base($"The proposal was dropped: {reason}. {explanation}")
        => Reason = reason;

    /// <summary>Why it was refused.</summary>
    public ProposalStatus Reason { get; }
}
