namespace NexaLoak.Orchestrator.Api;

/// <summary>The first thing to read about the fleet.</summary>
/// <param name="Level">Who has to act: <c>well</c> (nobody), <c>handled</c> (the fleet) or <c>needs-you</c>.</param>
/// <param name="Headline">What is the matter.</param>
/// <param name="Since">Since when; <c>null</c> when that is not known.</param>
/// <param name="Doing">What the fleet does about it.</param>
/// <param name="You">What the operator has to do.</param>
/// <param name="Code">Identifies a problem for programs; <c>null</c> for most, and in the fleet's verdict.</param>
internal sealed record VerdictStatus(string Level, string Headline, DateTimeOffset? Since, string Doing, string You, string? Code = null)
{
    /// <summary>The three texts for translation; <c>null</c> from an earlier version.</summary>
    public VerdictMessages? Messages { get; init; }

    /// <summary>The headline of the cause if this problem is only its effect; otherwise <c>null</c>.</summary>
    public string? AbsorbedBy { get; init; }

    /// <summary>Whether the status also lists it as advice. It then does not count for the verdict.</summary>
    public bool IsAdvice { get; init; }
}

/// <summary>The texts of a <see cref="VerdictStatus"/>, with codes and arguments.</summary>
internal sealed record VerdictMessages(Message Headline, Message Doing, Message You);
