namespace Raft.Jepsen.Simulation.Nodes.Updates;

/// <summary>The programs that an update can deploy. Those from <see cref="ChangedResult"/> on are faulty.</summary>
internal enum BankCode
{
    /// <summary>It has a bug: a transfer to a new account throws.</summary>
    Original,

    /// <summary>Accounts, which are also the replies, gain members with initializers and a computed property.</summary>
    AddedMembers,

    /// <summary>Renames the balance, and keeps its JSON name.</summary>
    RenamedInCode,

    /// <summary>Fixes the bug once version 2 is active.</summary>
    GatedFix,

    /// <summary>Fixes the bug for all commands.</summary>
    ChangedResult,

    /// <summary>Takes a fee from the payee, which no reply to the transfer shows.</summary>
    ChangedEffect,

    RenamedMember,
    RemovedMember,
}
