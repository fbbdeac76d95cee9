using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

/// <summary>The request of a change that can lock users out.</summary>
internal record ForceRequest
{
    /// <summary>The description of the field.</summary>
    public const string Meaning = "Apply the change even if it locks out every active user.";

    // Left out while it is null, so that a request keeps its idempotency fingerprint across versions.
    [Description(Meaning), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Force { get; init; }
}

/// <summary>What a change does to the links and subscription URLs that users hold.</summary>
internal sealed record AccessImpact(
    [property: Description("Active users who have a link before the change.")] int ActiveUsers,
    [property: Description("Those whose links stop working, and whose subscription URL gives them no new ones.")] int LoseAccess,
    [property: Description("Those who cannot connect until their app updates the subscription.")] int MustUpdate,
    [property: Description("Those who can still connect, but whose subscription URL stops working.")] int LoseSubscription,
    [property: Description("Those who keep their subscription URL and only some of their links.")] int LoseSomeLinks,
    [property: Description("Others who may lose access, depending on their app, or on which name or older links they hold.")] int AtRisk,
    [property: Description("Whether no active user keeps access. That needs force, unless they expire.")] bool LocksOutEveryone,
    IReadOnlyList<string> Reasons
);
