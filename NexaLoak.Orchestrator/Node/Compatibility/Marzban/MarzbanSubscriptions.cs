using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary>Adds Marzban's <c>/sub/TOKEN/info</c> to the subscriptions. Bots find a customer's account by it.</summary>
internal sealed class MarzbanSubscriptions(
    SubscriptionDesk profiles,
    FleetState state,
    IFleetSecrets secrets,
    IServiceProvider services,
    TimeProvider time
) : ISubscriptions
{
    private static readonly string[] PrivateFields = ["admin", "note", "inbounds", "excluded_inbounds", "auto_delete_in_days"];
    private static readonly Dictionary<string, string> Headers = new() { ["cache-control"] = "no-store" };

    /// <inheritdoc/>
    public Task<Subscription?> FindAsync(SubscriptionQuery query, CancellationToken cancellationToken) =>
        query.Form == SubscriptionPath.Info
            ? Task.FromResult(Describe(query.Token) is { } user ? new Subscription("application/json", Headers, user.ToJsonString()) : null)
            : profiles.FindAsync(query, cancellationToken);

    /// <summary>The user with this subscription token; <c>null</c> if there is none, or if the fleet has no bot.</summary>
    public JsonObject? Describe(string token)
    {
        (FleetData fleet, long now) = (state.View.Fleet, time.GetUtcNow().ToUnixTimeMilliseconds());

        // Exit nodes know all tokens, and could learn the users' names here. Dashboard logins have the scope admin.
        bool hasBot = fleet.Access.Tokens.Values.Any(known =>
            (known.Scopes & (Scopes.Users | Scopes.Admin)) == Scopes.Users && !known.IsExpired(now)
        );
        if (!hasBot || (fleet.Users.Find(token, now) ?? PanelTokens.Find(fleet.Users, token, secrets.Read, now)) is not { } user)
        {
            return null;
        }

        JsonObject json = new MarzbanUserWriter(services, fleet).Write(user, now);
        Array.ForEach(PrivateFields, field => json.Remove(field));
        if (HardwareIds.AreRequired(fleet, user))
        {
            // Only an app that takes a device slot may get the credentials.
            (json["links"], json["proxies"]) = (new JsonArray(), new JsonObject());
        }

        return json;
    }
}
