using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes.Updates;

/// <summary>A bank of any <see cref="BankCode"/>.</summary>
internal interface IBank : IStateMachine
{
    IEnumerable<KeyValuePair<string, AccountView>> Accounts { get; }

    /// <summary>The balance that a reply shows; <c>null</c> if the command failed.</summary>
    long? ReadReply(ReadOnlyMemory<byte> reply);
}
