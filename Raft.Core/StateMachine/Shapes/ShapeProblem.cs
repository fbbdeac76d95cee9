namespace Raft.Core.StateMachine.Shapes;

/// <summary>A member of a typed state that is outside the supported shapes.</summary>
/// <param name="PreventsRestore">Whether snapshots fail because of it. Otherwise it is only a warning.</param>
/// <param name="Text">Sentences that name the member and its replacement.</param>
internal sealed record ShapeProblem(bool PreventsRestore, string Text)
{
    /// <summary>What a restarted node may do because of it; <c>null</c> for a mutable member.</summary>
    public string? RestartEffect { get; init; }

    /// <summary>The setting of the machine that its value depends on; <c>null</c> for any other problem.</summary>
    public string? MachineSetting { get; init; }

    public override string ToString() =>
        PreventsRestore ? $"A snapshot cannot restore the state. {Text} Until then, such snapshots fail, and the log is retained."
        : RestartEffect is not null ? $"{Text} Until then, a restarted node may {RestartEffect}."
        : MachineSetting is not null ? $"{Text} Until then, a node with another {MachineSetting} may diverge."
        : $"The state is mutable. {Text} Until then, a failed command or a reader can change the state.";
}
