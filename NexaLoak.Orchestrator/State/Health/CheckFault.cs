using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>Why a server does not serve its users.</summary>
/// <param name="Stage">The stage that failed.</param>
/// <param name="Detail">The reason, as part of a sentence.</param>
internal sealed record CheckFault(CheckStage Stage, string Detail)
{
    /// <summary>The stage's name in the status and in the manual.</summary>
    public string StageName =>
        Stage switch
        {
            CheckStage.Dns => "DNS",
            CheckStage.Users => "update",
            _ => Stage.ToString().ToLowerInvariant(),
        };

    /// <summary>The stage and the reason.</summary>
    public override string ToString() => $"{StageName}: {Detail}";
}
