using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Users.Administration;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Users.Input;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Adds, shows, changes and removes users.</summary>
internal sealed class UserService(
    FleetRequests requests,
    FleetUpdates updates,
    VpnConfigurator configurator,
    VpnSettings settings,
    VpnSite site,
    NodeDescription self,
    TimeProvider time
)
{
    /// <summary>How long a replaced UUID may keep working.</summary>
    public const int MaxGraceDays = 365;

    private long NowUnixMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The user without the UUID and the links.</summary>
    public static UserResponse WithoutCredentials(UserResponse user) =>
        user.WithProtocolCredentials(null) with
        {
            Uuid = null,
            SubscriptionToken = null,
            SubscriptionUrl = null,
            Links = [],
        };

    /// <summary>A warning while the REALITY key in users' links is being replaced; otherwise <c>null</c>.</summary>
    public static string? WarnOfKeyRotation(FleetData fleet) =>
        RevisionSecrets.IsInUse(fleet, SecretNames.RealityKey)
        && RevisionSecrets.Latest(fleet, SecretNames.RealityKey) != SecretNames.RealityKey
            ? "The REALITY key is being rotated, so these links may stop working. Hand out the subscription URL, "
                + "or get the links again when 'nexaloak vpn rollout' shows that the rollout has ended."
            : null;

    /// <summary>The user with links.</summary>
    public UserResponse Get(string name) => WithCredentials(UserMapping.ToResponse(Find(name), requests.Fleet, NowUnixMs));

    /// <summary>Adds the user's current UUID and links, unless the user has been removed.</summary>
    public UserResponse WithCredentials(UserResponse response)
    {
        FleetData fleet = requests.Fleet;
        if (fleet.Users.Users.GetValueOrDefault(response.Name) is not { } user || Timestamp.Of(user.AddedUnixMs) != response.CreatedAt)
        {
            return response;
        }

        ClientServer[] servers =
            fleet.Vpn.Version == 0
                ? []
                :
                [
                    .. ClientServer
                        .In(
                            configurator.Fill(OperatorDocument.Parse(fleet.Vpn.Text, "the VPN config"), fleet),
                            user,
                            configurator.AddressIn(fleet),
                            self.Domain,
                            self.Domain,
                            configurator.EngineOf(site.Node, fleet)
                        )
                        .Select(server => server.HasFixedHost ? server : server with { Host = self.Domain }),
                ];

        // Each served name has a subscription URL, so that a censor cannot block all at once.
        SubscriptionPort port = FindSubscriptionPort(fleet);
        IEnumerable<string> names = fleet.CommonNames.Where(name => name != self.Domain).Prepend(self.Domain);
        string[] subscriptions = port.Port is null || servers.Length == 0 ? [] : [.. names.Select(name => port.UrlOf(user, name))];
        return response.WithProtocolCredentials(user) with
        {
            Uuid = user.Id,
            SubscriptionToken = user.SubscriptionToken,
            SubscriptionProblem = port.Problem,
            SubscriptionUrl = subscriptions.FirstOrDefault(),
            LinkWarning = WarnOfKeyRotation(fleet),
            Links = [.. subscriptions, .. servers.Select(ClientLinks.Of).Where(link => link.Length > 0)],
        };
    }

    /// <summary>Adds a user.</summary>
    public async Task<UserResponse> CreateAsync(UserRequest request, CancellationToken cancellationToken)
    {
        request = request with { Name = UserNames.Clean(request.Name) };
        if (!UserCommands.IsName(request.Name) || UserNames.Fold(request.Name).Length == 0)
        {
            throw OperatorException.Invalid(
                $"'{FleetRules.ToText(request.Name)}' is not a valid user name. "
                    + $"Use 1 to {UserCommands.NameLength} characters on one line, without leading or trailing spaces."
            );
        }

        if (request.Name is "." or ".." && RequestContext.Current is { IsCompatibility: false })
        {
            throw OperatorException.Invalid(
                $"A user cannot be named '{request.Name}', because no URL could refer to it. Use another name."
            );
        }

        var added = new UserRecord
        {
            Name = request.Name,
            Id = Guid.NewGuid().ToString(),
            Token = Guid.NewGuid().ToString(),
        };

        // A new user has no limit to add to, so "+30d" means 30 days.
        request = request with { ExpiresText = WithoutPlus(request.ExpiresText), QuotaText = WithoutPlus(request.QuotaText) };
        ChangeUsers change = ChangeMapping.ForUser(request, isOnHold: false, NowUnixMs);
        if (!FitsPatch(change))
        {
            await requests.WaitForAgreementAsync(Command.KindOneofCase.ChangeUsers, cancellationToken);
        }

        UserChanges.Apply(added, change, NowUnixMs);
        await updates.SendAsync(
            new Command
            {
                SaveUsers = new SaveUsers { Users = { added }, AreNew = true },
            },
            cancellationToken
        );
        return Get(request.Name);
    }

    /// <summary>Changes the given fields.</summary>
    public Task<UserResponse> UpdateAsync(UserRequest request, CancellationToken cancellationToken)
    {
        bool isOnHold = UserLookup.Find(requests.Fleet.Users, request.Name) is { HoldMs: > 0 };
        return ChangeAsync(request.Name, ChangeMapping.ForUser(request, isOnHold, NowUnixMs), cancellationToken);
    }

    /// <summary>Adds time or data to what the user has when the change commits.</summary>
    public Task<UserResponse> ExtendAsync(ExtendUserRequest request, CancellationToken cancellationToken) =>
        ChangeAsync(request.Name, ChangeMapping.ForExtension(request.Days, request.Bytes, request.By), cancellationToken);

    /// <summary>Replaces the UUID and the token. During the grace period the old ones work, and lead to the new links.</summary>
    public async Task<UserResponse> RenewAsync(RenewUserRequest request, CancellationToken cancellationToken)
    {
        if (request.GraceDays is < 0 or > MaxGraceDays)
        {
            throw OperatorException.Invalid($"'graceDays' (--days) must be 0 to {MaxGraceDays}.");
        }

        request = request with { Name = (await FindAsync(request.Name, cancellationToken)).Name };
        (string id, uint days) = (Guid.NewGuid().ToString(), (uint)request.GraceDays);
        if (!CommandKinds.IsAgreed(requests.Fleet, Command.KindOneofCase.RenewUser))
        {
            return await PatchAsync(
                new PatchUser
                {
                    Name = request.Name,
                    NewId = id,
                    GraceDays = days,
                },
                cancellationToken
            );
        }

        var renew = new RenewUser
        {
            Name = request.Name,
            NewId = id,
            NewToken = Guid.NewGuid().ToString(),
            GraceDays = days,
        };
        await updates.SendAsync(new Command { RenewUser = renew }, cancellationToken);
        return Get(request.Name);
    }

    /// <summary>Starts a new quota period.</summary>
    public async Task<UserResponse> ResetUsageAsync(string name, CancellationToken cancellationToken) =>
        await PatchAsync(new PatchUser { Name = (await FindAsync(name, cancellationToken)).Name, ResetsUsage = true }, cancellationToken);

    /// <summary>Removes a user.</summary>
    public async Task<RemovedResponse> DeleteAsync(string name, CancellationToken cancellationToken)
    {
        await updates.ReadAsync(cancellationToken);
        name = Find(name).Name;
        await updates.SendAsync(new Command { RemoveUsers = new RemoveUsers { Names = { name } } }, cancellationToken);
        return new RemovedResponse(name);
    }

    private static string? WithoutPlus(string? typed) => typed is null ? null : TypedText.AfterPlus(typed) ?? typed;

    // Whether a fleet whose upgrade is unfinished can make the change. Its users have none of the new fields to clear.
    private static bool FitsPatch(ChangeUsers change) =>
        change is { AddMs: 0, AddBytes: 0, ResetDayOfMonth: 0, Id: "", VmessId: "", TrojanPassword: "", ShadowsocksPassword: "" };

    private async Task<UserResponse> ChangeAsync(string name, ChangeUsers change, CancellationToken cancellationToken)
    {
        change.Patch.Name = (await FindAsync(name, cancellationToken)).Name;
        if (!UserAdministration.IsEnabled(requests.Fleet) && FitsPatch(change))
        {
            return await PatchAsync(change.Patch, cancellationToken);
        }

        await requests.SendAsync(new Command { ChangeUsers = change }, cancellationToken);
        return Get(change.Patch.Name);
    }

    private async Task<UserResponse> PatchAsync(PatchUser patch, CancellationToken cancellationToken)
    {
        await updates.SendAsync(new Command { PatchUser = patch }, cancellationToken);
        return Get(patch.Name);
    }

    private SubscriptionPort FindSubscriptionPort(FleetData fleet) =>
        site.GateSocket.Length == 0 ? SubscriptionPort.NotRunByNode
        : fleet.Vpn.Version == 0 ? new SubscriptionPort(null, VpnOperations.NoDocument)
        : SubscriptionPort.Of(OperatorDocument.Parse(fleet.Vpn.Text, "the VPN config").ToJson(), settings, site.Address.ToString());

    private FleetUser Find(string name) => UserLookup.Get(requests.Fleet.Users, name);

    // This replica may not have seen the user yet.
    private async Task<FleetUser> FindAsync(string name, CancellationToken cancellationToken) =>
        requests.Fleet.Users.Users.GetValueOrDefault(name) ?? UserLookup.Get((await updates.ReadAsync(cancellationToken)).Users, name);
}
