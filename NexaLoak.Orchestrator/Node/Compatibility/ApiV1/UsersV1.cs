using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Features.Vpn.Impact;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for users. The name is in the query, since it may contain any character.</summary>
internal static class UsersV1
{
    private const string Unchanged = "Nothing was changed.";
    private static readonly UsersV1Json Json = new(ContractJson.CreateOptions());

    public static V1Route[] Routes =>
        [
            new V1Route<ListUsersRequest, Page<UserResponse>>(UserOperations.List, "GET /users/", UserAdministrationText.List)
            {
                Query = V1Query.Of(Json.V1ListQuery, query => query.ToRequest()),
                Json = (page, _) =>
                    new JsonArray([.. page.Items.Select(user => JsonSerializer.SerializeToNode(new V1User(user), Json.V1User))]),
                JsonType = Json.V1UserArray,
            },
            new V1Route<NameRequest, UserResponse>(UserOperations.Get, "GET /users/one", (user, context) =>
                UserText.WithWarning(user, UserText.Details(user, context.NowUnixMs))
            )
            {
                Json = (user, _) => JsonSerializer.SerializeToNode(new V1UserDetails(user), Json.V1UserDetails)!,
                JsonType = Json.V1UserDetails,
            },
            new V1Route<UserRequest, UserResponse>(UserOperations.Create, "POST /users/add", (user, _) =>
                UserText.WithWarning(user, UserText.Added(user))
            )
            {
                Query = V1Query.Of(Json.V1UserQuery, query => query.ToRequest()),
                DryRunText = (user, _) => $"{user.Name} would be added. {Unchanged}",
            },
            new V1Route<UserRequest, UserResponse>(UserOperations.Update, "POST /users/edit", (user, context) =>
                UserText.Describe(user, context.NowUnixMs)
                + (user.Enabled ? UserAdministrationText.WarnOfRefusal(user) : "")
                + ImpactText.Describe(user.Impact)
                + UserText.WarnOfDevices(user.DeviceWarnings)
            )
            {
                Query = V1Query.Of(Json.V1UserQuery, query => query.ToRequest()),
                DryRunText = (user, _) => $"{user.Name} would be updated. {Unchanged}{ImpactText.Describe(user.Impact)}",
            },
            new V1Route<ExtendUserRequest, UserResponse>(UserOperations.Extend, "POST /users/extend", (user, context) =>
                UserAdministrationText.Extended(user, context.NowUnixMs)
            ),
            new V1Route<NameRequest, UserUsageResponse>(UserOperations.Usage, "GET /users/usage", (usage, _) =>
                UserAdministrationText.Usage(usage)
            ),
            new V1Route<BulkUsersRequest, BulkUsersResponse>(UserOperations.Bulk, "POST /users/bulk", (result, _) =>
                UserAdministrationText.Bulk(result)
            )
            {
                // In v1 an absent list or body arrives as an empty one.
                Query = V1Query.Of(UserOperations.Bulk.RequestType, query =>
                    query with
                    {
                        Names = query.Names is [] ? null : query.Names,
                        Groups = query.Groups is [] ? null : query.Groups,
                        Selection = query.Selection?.Trim().NullIfEmpty(),
                    }
                ),
                BodyField = "selection",
                DryRunText = (result, _) => $"{UserAdministrationText.Bulk(result)} {Unchanged}",
            },
            new V1Route<RenewUserRequest, UserResponse>(UserOperations.Renew, "POST /users/renew", (user, context) =>
                UserText.WithWarning(user, UserText.Links(user)) + VpnV1.WarnOfUnreached(context)
            )
            {
                Query = V1Query.Of(Json.V1RenewQuery, query => new RenewUserRequest(query.Name, query.Days)),
                DryRunText = (user, _) => $"{user.Name} would get new links. {Unchanged}{ImpactText.Describe(user.Impact)}",
            },
            new V1Route<NameRequest, UserResponse>(UserOperations.ResetUsage, "POST /users/reset", (user, context) =>
                UserText.Describe(user, context.NowUnixMs) + UserAdministrationText.WarnOfRefusal(user)
            )
            {
                DryRunText = (user, _) => $"The used traffic of {user.Name} would be reset. {Unchanged}",
            },
            new V1Route<NameRequest, RemovedUserResponse>(UserOperations.Delete, "POST /users/remove", (user, context) =>
                $"{user.Name} was removed. Each server disconnects the user when it receives the change.{VpnV1.WarnOfUnreached(context)}"
                + (user.Notice is null ? "" : $"\nWarning: {user.Notice}")
            )
            {
                DryRunText = (user, _) =>
                    $"{user.Name} would be removed and disconnected. {(user.Notice is null ? "" : $"{user.Notice} ")}{Unchanged}",
            },
            new V1Route<UserImportRequest, UserImportResponse>(TransferOperations.Import, "POST /users/import", (import, _) =>
                ImportReport.Summary(import, isDryRun: false)
            ),
        ];
}
