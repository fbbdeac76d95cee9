using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Up.Preflight;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>The user whose subscription <c>up</c> prints.</summary>
/// <param name="Name">The user's name.</param>
/// <param name="Subscription">The URL; <c>null</c> if the user is disabled, or the VPN config serves no subscriptions.</param>
internal sealed record FirstUser(string Name, Uri? Subscription)
{
    /// <summary>The name without <c>--user</c>.</summary>
    public const string DefaultName = "user1";

    /// <summary>Which user to show, and whether to add it first; <c>null</c> for none. A pure function.</summary>
    /// <param name="requested">The value of <c>--user</c>.</param>
    /// <param name="existing">The fleet's users.</param>
    /// <param name="added">The users that earlier runs have added. One that is missing now was removed on purpose.</param>
    public static (string Name, bool IsNew)? Choose(string? requested, IReadOnlyCollection<string> existing, IReadOnlyList<string> added)
    {
        string name = requested ?? (added is [var first, ..] ? first : DefaultName);
        return existing.Contains(name) ? (name, false)
            : added.Contains(name) || (requested is null && existing.Count > 0) ? null
            : (name, true);
    }

    /// <summary>Adds the user if that is due, and reads the subscription; <c>null</c> if there is no such user.</summary>
    public static async Task<FirstUser?> EnsureAsync(UpPlan plan, ServerConnection voter, CancellationToken cancellationToken)
    {
        string[] existing = await voter.ListUsersAsync(cancellationToken);
        if (Choose(plan.Request.User, existing, plan.Directory.AddedUsers) is not var (name, isNew))
        {
            return null;
        }

        if (isNew)
        {
            await voter.ChangeAsync($"add the user {name}", ["users", "add", "--", name], cancellationToken);
        }

        plan.Directory.MarkAdded(name);
        JsonNode details = await voter.AskJsonAsync(["users", "show", "--", name], cancellationToken);
        bool hasSubscription =
            Uri.TryCreate((string?)details["links"]![0], UriKind.Absolute, out Uri? link)
            && link.Scheme == Uri.UriSchemeHttps
            && (string?)details["state"] is "on" or "on hold";
        return new FirstUser(name, hasSubscription ? link : null);
    }
}
