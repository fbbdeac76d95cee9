using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>Something that people can say to the fleet.</summary>
/// <param name="Verb">The word.</param>
/// <param name="Needs">Who may.</param>
/// <param name="Help">What it is good for.</param>
internal sealed record ChatCommand(string Verb, Scopes Needs, string Help)
{
    /// <summary>The route that answers, by the name that was said; <c>null</c> for what this node tells by itself.</summary>
    public Func<string, string>? Path { get; init; }

    /// <summary>Answers through API v2, instead of a <see cref="Path"/>, from the name, the state and whether to preview.</summary>
    public Func<OperatorClient, string, FleetData, bool, CancellationToken, Task<string>>? Call { get; init; }

    /// <summary>What such a call would change, from the name and the state. The confirmation holds only while that is the same.</summary>
    public Func<string, FleetData, string>? Subject { get; init; }

    /// <summary>Whether it makes no sense without a name.</summary>
    public bool NeedsName { get; init; }

    /// <summary>Whether it changes something, and has to be confirmed.</summary>
    public bool IsChange { get; init; }

    /// <summary>Whether that is done without a question: what was said is all that there is to it.</summary>
    public bool IsAtOnce { get; init; }

    /// <summary>The lines before the answer to a change without a question, from the command's text and the new state.</summary>
    public Func<string, FleetData, string>? Heading { get; init; }

    /// <summary>Whether its preview selects users, and the confirmation holds only for those.</summary>
    public bool HasSelection { get; init; }

    /// <summary>Whether its route's <c>name</c> is a user's. The confirmation holds only while the name means that user.</summary>
    public bool NamesUser { get; init; }

    /// <summary>What to say when it is done, where the route's own answer is not for people.</summary>
    public string Done { get; init; } = "";
}
