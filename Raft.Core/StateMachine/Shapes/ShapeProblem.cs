namespace Raft.Core.StateMachine.Shapes;

/// <summary>A member of a typed state that is outside the supported shapes.</summary>
/// <param name="PreventsRestore">Whether snapshots fail because of it. Otherwise it is only a warning.</param>
/// <param name="Text">Sentences that name the member and its replacement.</param>
internal sealed record ShapeProblem(bool PreventsRestore, string Text)
{
    /// <summary>What a restarted node may do because of it; <c>null</c> for a mutable member.</summary>
    public string? RestartEffect { get; init; }

    public override string ToString() =>
        PreventsRestore ? $"A snapshot cannot restore the state. {Text} Until then, such snapshots fail, and the log is retained."
        : RestartEffect is not null ? $"{Text} Until then, a restarted node may {RestartEffect}."
        : $"The state is mutable. {Text} Until then, a failed command or a reader can change the state.";
}
