namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>What becomes of somebody who wants something.</summary>
/// <param name="Stage">How far it has come with him.</param>
/// <param name="Pause">How long he had better wait.</param>
internal readonly record struct FloodVerdict(FloodStage Stage, TimeSpan Pause)
{
    /// <summary>He may.</summary>
    public static FloodVerdict Welcome { get; } = new(FloodStage.Welcome, TimeSpan.Zero);

    /// <summary>Whether he may.</summary>
    public bool IsWelcome => Stage == FloodStage.Welcome;

    /// <summary>The pause in whole seconds.</summary>
    public int Seconds => (int)Math.Ceiling(Pause.TotalSeconds);
}
