namespace Raft.Jepsen.Simulation.Nodes.Updates;

/// <summary>A transfer, or a deposit if it has no sender. Only <see cref="BankCode.AddedMembers"/> keeps the payee's note.</summary>
internal sealed record Payment(string? From, string To, long Amount, string? Note = null);
