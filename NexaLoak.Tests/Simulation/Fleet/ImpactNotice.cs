using System.Text.Json.Nodes;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The numbers that the response to an accepted change has told the operator, and the users that have used them up.</summary>
internal sealed class ImpactNotice(JsonNode impact)
{
    private readonly HashSet<(AccessLoss Loss, UserApp App)> _explained = [];

    /// <summary>When every server had the change, or had given it up.</summary>
    public TimeSpan? CompletedAt { get; set; }

    public bool LocksOutEveryone => (bool?)impact["locksOutEveryone"] is true;

    /// <summary>The impact in a response; null unless it names a reason.</summary>
    public static ImpactNotice? In(JsonNode? response) =>
        (response?["impact"] ?? (response?["template"] as JsonObject)?["impact"]) is { } found && found["reasons"]!.AsArray().Count > 0
            ? new ImpactNotice(found)
            : null;

    /// <summary>Whether the user may have this loss. The change must be newer than their links, and count enough users.</summary>
    public bool Explains(UserApp app, AccessLoss loss)
    {
        int counted =
            Count("loseAccess")
            + Count("atRisk")
            + loss switch
            {
                AccessLoss.Links => Count("mustUpdate"),
                AccessLoss.Subscription => Count("loseSubscription"),
                _ => 0,
            };
        return !(CompletedAt < app.ServedWithLinksOf)
            && (_explained.Contains((loss, app)) || (_explained.Count(one => one.Loss == loss) < counted && _explained.Add((loss, app))));
    }

    public override string ToString() =>
        $"{Count("loseAccess")} lose access, {Count("mustUpdate")} must update, "
        + $"{Count("loseSubscription")} lose the URL, {Count("atRisk")} at risk";

    private int Count(string name) => (int)impact[name]!;
}
