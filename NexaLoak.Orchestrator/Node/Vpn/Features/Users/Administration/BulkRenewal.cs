using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users.Administration;

/// <summary>Replaces the UUIDs and subscription tokens of many users.</summary>
internal static class BulkRenewal
{
    private const string WithoutGrace =
        "Without a grace period, every link and subscription URL that these users have stops working at once, also for anyone who has "
        + "stolen it. A user stays offline until you send the new URL.";

    private const string WithGrace =
        "With a grace period, the old URL works until it ends. So do the old links, unless the REALITY key is rotated. "
        + "An app that updates meanwhile gets new links, which keep working, but it needs the new URL for later updates. "
        + "All other users go offline at the end, until you send the new URL. "
        + "Anyone who has stolen an old URL can also use it meanwhile, get the new URL from it, and so keep access.";

    private const string CutShort = "Those who still use the URL from before it cannot update until you send the new URL.";

    public static async Task<BulkUsersResponse> RunAsync(BulkUsersRequest request, RequestContext context)
    {
        int days = request.GraceDays ?? -1;
        RequestChecks.Require(days is >= 0 and <= UserService.MaxGraceDays, $"'graceDays' must be 0 to {UserService.MaxGraceDays}.");
        await context.Get<FleetRequests>().WaitForAgreementAsync(Command.KindOneofCase.RenewUsers, context.Cancellation);
        FleetData fleet = await context.Get<FleetUpdates>().ReadAsync(context.Cancellation);
        FleetUser[] users = BulkChanges.Select(request, fleet, context);
        if (request.Exposed is true)
        {
            // A second grace period would end the first one.
            var exposed = ExposedUsers.Of(fleet);
            FleetUser[] due = [.. exposed.Current, .. days == 0 ? exposed.InGracePeriod(context.NowUnixMs) : []];
            users = [.. users.IntersectBy(due.Select(user => user.Name), user => user.Name)];
        }

        if (!context.IsDryRun)
        {
            var seed = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(UserChanges.SeedBytes));
            var renew = new RenewUsers
            {
                Selection = UserSelections.Of(users),
                Seed = seed,
                GraceDays = (uint)days,
            };
            await context.SendAsync(new Command { RenewUsers = renew });
        }

        (string chosen, string other) = days == 0 ? (WithoutGrace, WithGrace) : (WithGrace, WithoutGrace);
        int cutShort = users.Count(user => context.NowUnixMs < user.LastIdUntilUnixMs);
        string notice =
            $"Grace period: {Plural.Of(days, "day")}. {chosen}"
            + (cutShort == 0 ? "" : $"\nThe earlier grace period of {Plural.Of(cutShort, "user")} ends at once. {CutShort}")
            + (context.IsDryRun ? $"\nThe alternative: {other}" : "\n'nexaloak users show NAME' prints a user's new URL.");
        return BulkChanges.Describe(request, users, users, context) with { Notice = users.Length == 0 ? null : notice };
    }
}
