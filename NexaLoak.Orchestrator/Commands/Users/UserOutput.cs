using System.Text.Json;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Impact;

namespace NexaLoak.Orchestrator.Commands.Users;

/// <summary>What a user command prints. Warnings go to standard error, because scripts take every line of the output for a link.</summary>
internal sealed record UserOutput(string Text, IReadOnlyList<string> Links, IReadOnlyList<string> Warnings)
{
    // The user's own line and the links already say these.
    private static readonly string?[] ShownInText =
    [
        "user_disabled",
        "user_expired",
        "user_quota_used",
        "user_devices_refused",
        "user_never_seen",
        "user_no_link",
        "no_vpn_config",
    ];

    /// <summary>The output of <c>users show</c>.</summary>
    public static async Task<UserOutput> ShowAsync(OperatorClient node, string name, CancellationToken cancellationToken)
    {
        try
        {
            UserResponse user = await node.CallAsync(UserOperations.Get, new NameRequest(name), cancellationToken);
            UserOutput output = Of(user, UserText.Details(user, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()));
            IEnumerable<Message> problems = user.ConnectionProblems?.Where(problem => !ShownInText.Contains(problem.Code)) ?? [];
            return output with { Warnings = [.. output.Warnings, .. problems.Select(problem => UserText.Warning + problem.Text)] };
        }
        catch (OperatorException error) when (error.Error == ApiError.NotFound)
        {
            // The node may predate v2, and the names "." and ".." fit no path. If there is no such user, v1 fails too.
            return FromText(await node.GetAsync(V1Url.Of("users/one", ("name", name)), cancellationToken));
        }
    }

    /// <summary>The output of <c>users add</c> or <c>users renew</c>, from the JSON form of v1.</summary>
    public static UserOutput FromJson(string json, bool isNewUser)
    {
        var answer = JsonElement.Parse(json);
        if (!answer.TryGetProperty("links", out _))
        {
            return FromText(answer.Text("message"));
        }

        UserResponse user = UserOperations.Get.ReadResponse(json);
        if (user.Links is not { Count: > 0 })
        {
            return Of(user, isNewUser ? UserText.Added(user) : UserText.Links(user));
        }

        UserOutput output = Of(user, UserText.Links(user));
        return isNewUser && user.SubscriptionProblem is { } problem
            ? output with
            {
                Warnings = [.. output.Warnings, UserText.NoSubscription + problem],
            }
            : output;
    }

    private static UserOutput Of(UserResponse user, string text) =>
        new(text, user.Links ?? [], [.. WarningsOf(user).OfType<string>().Select(warning => UserText.Warning + warning)]);

    private static string?[] WarningsOf(UserResponse user) =>
        [
            user.LinkWarning,
            user.DeviceWarnings is { } gaps ? string.Join(' ', gaps) : null,
            user.Impact is { AtRisk: > 0 } ? ImpactText.Summary(user.Impact) : null,
        ];

    // The fallback for a node that gives only text. A link has no spaces, and a sentence has.
    private static UserOutput FromText(string text) =>
        new(text, [.. text.Split('\n').Where(line => line.Contains("://", StringComparison.Ordinal) && !line.Any(char.IsWhiteSpace))], []);
}
