using System.Text;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Administration;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>The API for users.</summary>
internal static class UserOperations
{
    private static readonly UsersJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<ListUsersRequest, Page<UserResponse>> List = new(
        Json,
        "listUsers",
        "GET /users",
        Scopes.Users,
        "Search, filter and sort users.",
        UserQueries.List
    );

    public static readonly ApiOperation<EmptyRequest, UserAttentionResponse> Attention = new(
        Json,
        "getUserAttention",
        "GET /user-attention",
        Scopes.Users,
        "Count the users who have lapsed, or soon will.",
        (_, context) => UserAttention.Of(context.Fleet, context.NowUnixMs)
    );

    public static readonly ApiOperation<NameRequest, UserResponse> Get = new(
        Json,
        "getUser",
        "GET /users/{name}",
        Scopes.Users,
        "Show a user with all links.",
        (request, context) => context.Get<UserService>().Get(request.Name)
    );

    public static readonly ApiOperation<UserRequest, UserResponse> Create = new(
        Json,
        "createUser",
        "POST /users",
        Scopes.Users,
        "Add a user.",
        (request, context) => context.Get<UserService>().CreateAsync(request, context.Cancellation)
    )
    {
        Creates = true,
        WithoutSecrets = UserService.WithoutCredentials,
        WithSecrets = WithCredentials,
        Recover = (request, context) => context.Get<UserService>().Get(request.Name),
    };

    public static readonly ApiOperation<UserRequest, UserResponse> Update = Change<UserRequest>(
        "updateUser",
        "PATCH /users/{name}",
        "Change the given fields of a user. Null clears a field.",
        request => request.Name,
        (users, request, cancellation) => users.UpdateAsync(request, cancellation)
    );

    public static readonly ApiOperation<RenameUserRequest, UserResponse> Rename = Change<RenameUserRequest>(
        "renameUser",
        "POST /users/{name}/rename",
        "Change a user's name. The links keep working.",
        request => request.NewName,
        (users, request, cancellation) => users.RenameAsync(request, cancellation)
    );

    public static readonly ApiOperation<ExtendUserRequest, UserResponse> Extend = Change<ExtendUserRequest>(
        "extendUser",
        "POST /users/{name}/extend",
        "Renew or top up an account, add time or data, or take time back. What is unlimited stays unlimited.",
        request => request.Name,
        (users, request, cancellation) => users.ExtendAsync(request, cancellation)
    );

    public static readonly ApiOperation<UndoPurchaseRequest, UserResponse> UndoPurchase = Change<UndoPurchaseRequest>(
        "undoPurchase",
        "POST /users/{name}/undo-purchase",
        "Take back an account's latest purchase. The usage since then stays.",
        request => request.Name,
        (users, request, cancellation) => users.UndoPurchaseAsync(request, cancellation)
    );

    public static readonly ApiOperation<NameRequest, UserUsageResponse> Usage = new(
        Json,
        "getUserUsage",
        "GET /users/{name}/usage",
        Scopes.Users,
        "Show a user's traffic by day and by server.",
        (request, context) => UserQueries.Usage(request.Name, context.Fleet, context.NowUnixMs)
    );

    public static readonly ApiOperation<UserQrCodeRequest, QrCodeResponse> GetQrCode = new(
        Json,
        "getUserQrCode",
        "GET /users/{name}/qr-code",
        Scopes.Users,
        "Show a link as a QR code.",
        (request, context) =>
            context.Get<UserService>().Get(request.Name).Links?.ElementAtOrDefault(request.Link) switch
            {
                null => throw OperatorException.NotFound("The user has no such link. Get the user's links again."),
                var link when Encoding.UTF8.GetByteCount(link) > QrPicture.MaxBytes => throw new OperatorException(
                    "This link is too long for a QR code. Use the subscription URL."
                ),
                var link => new QrCodeResponse(QrPicture.Rows(link)),
            }
    );

    public static readonly ApiOperation<BulkUsersRequest, BulkUsersResponse> Bulk = new(
        Json,
        "changeUsers",
        "POST /user-changes",
        Scopes.Users,
        "Change or remove many users at once. A dry run is the preview.",
        BulkChanges.RunAsync
    );

    public static readonly ApiOperation<RenewUserRequest, UserResponse> Renew = Change<RenewUserRequest>(
        "rotateUserLinks",
        "POST /users/{name}/rotate-links",
        "Replace a user's UUID and links.",
        request => request.Name,
        (users, request, cancellation) => users.RenewAsync(request, cancellation)
    );

    public static readonly ApiOperation<NameRequest, UserResponse> ResetUsage = Change<NameRequest>(
        "resetUserUsage",
        "POST /users/{name}/reset-usage",
        "Reset a user's used traffic.",
        request => request.Name,
        (users, request, cancellation) => users.ResetUsageAsync(request.Name, cancellation)
    );

    public static readonly ApiOperation<NameRequest, RemovedUserResponse> Delete = new(
        Json,
        "deleteUser",
        "DELETE /users/{name}",
        Scopes.Users,
        "Remove and disconnect a user.",
        (request, context) => context.Get<UserService>().DeleteAsync(request.Name, context.Cancellation)
    )
    {
        Recover = (request, _) => new RemovedUserResponse(request.Name),
    };

    /// <summary>Adds the routes.</summary>
    public static void MapUsers(this IEndpointRouteBuilder routes) =>
        routes.MapOperations(
            List,
            Attention,
            Get,
            Create,
            Update,
            Rename,
            Extend,
            UndoPurchase,
            Usage,
            GetQrCode,
            Bulk,
            Renew,
            ResetUsage,
            Delete
        );

    private static ApiOperation<TRequest, UserResponse> Change<TRequest>(
        string id,
        string route,
        string summary,
        Func<TRequest, string> name,
        Func<UserService, TRequest, CancellationToken, Task<UserResponse>> change
    )
        where TRequest : class =>
        new(Json, id, route, Scopes.Users, summary, (request, context) => change(context.Get<UserService>(), request, context.Cancellation))
        {
            WithoutSecrets = UserService.WithoutCredentials,
            WithSecrets = WithCredentials,
            Recover = (request, context) => context.Get<UserService>().Get(name(request)),
        };

    private static UserResponse WithCredentials(UserResponse user, RequestContext context) =>
        context.Get<UserService>().WithCredentials(user);
}
