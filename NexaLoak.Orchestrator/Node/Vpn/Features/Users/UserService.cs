using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Administration;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Users.Input;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Adds, shows, changes and removes users.</summary>
internal sealed class UserService(
    FleetRequests requests,
    FleetUpdates updates,
    VpnConfigurator configurator,
    VpnSettings settings,
    VpnSite site,
    NodeDescription self,
    ImpactCheck check,
    DeviceLimitGaps gaps,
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
            LinkDetails = [],
            ConnectionProblems = null,
        };

    /// <summary>The user with links.</summary>
    public UserResponse Get(string name)
    {
        FleetData fleet = requests.Fleet;
        FleetUser user = UserLookup.Get(fleet.Users, name);
        return WithCredentials(UserMapping.ToResponse(user, fleet, NowUnixMs) with { Purchases = UserMapping.PurchasesOf(user) });
    }

    /// <summary>Adds the user's current UUID and links, unless the user has been removed.</summary>
    public UserResponse WithCredentials(UserResponse response)
    {
        FleetData fleet = requests.Fleet;
        if (fleet.Users.Users.GetValueOrDefault(response.Name) is not { } user || Timestamp.Of(user.AddedUnixMs) != response.CreatedAt)
        {
            return response;
        }

        string[] names = fleet.NamesInUse(self.Domain);
        ClientServer[] servers =
            fleet.Vpn.Version == 0
                ? []
                :
                [
                    .. ClientServer
                        .In(
                            configurator.Fill(OperatorDocument.Parse(fleet.Vpn.Text, "the VPN config"), fleet, names),
                            user,
                            configurator.AddressIn(fleet),
                            names[0],
                            names[0],
                            configurator.EngineOf(site.Node, fleet)
                        )
                        .Where(server => !FurtherPaths.IsDead(fleet, server, time.GetUtcNow().ToUnixTimeMilliseconds()))
                        .Select(server => server.HasFixedHost ? server : server with { Host = names[0] }),
                ];

        // Each served name has a subscription URL, so that a censor cannot block all at once.
        SubscriptionPort port = FindSubscriptionPort(fleet);
        string[] subscriptions = port.Port is null || servers.Length == 0 ? [] : [.. names.Select(name => port.UrlOf(user, name))];
        ClientServer[] linked =
        [
            .. servers.Concat(EntryLinks.Of(fleet, servers, user.Number)).Where(one => ClientLinks.Of(one).Length > 0),
        ];
        response = response.WithProtocolCredentials(user) with
        {
            Uuid = user.Id,
            SubscriptionToken = user.SubscriptionToken,
            SubscriptionProblem = port.Problem,
            SubscriptionUrl = subscriptions.FirstOrDefault(),
            LinkWarning = check.WarnOfRollout(fleet, user),
            LinkProblem = servers.Length > 0 ? null : AccessOffer.Of(check.Stable(fleet))?.WhyNoLink(user),
            Links = [.. subscriptions, .. linked.Select(ClientLinks.Of)],
            LinkDetails = [.. linked.Select((server, index) => DetailsOf(server, subscriptions.Length + index))],
        };
        return response with { ConnectionProblems = [.. UserDiagnosis.Of(response, fleet, time.GetUtcNow().ToUnixTimeMilliseconds())] };
    }

    /// <summary>Gives the subscription URL of any user, at the main name; empty if the fleet serves none.</summary>
    public Func<FleetUser, string> SubscriptionUrls(FleetData fleet)
    {
        (SubscriptionPort port, string domain) = (FindSubscriptionPort(fleet), fleet.NamesInUse(self.Domain)[0]);
        return user => port.UrlOf(user, domain);
    }

    /// <summary>Adds a user.</summary>
    public async Task<UserResponse> CreateAsync(UserRequest request, CancellationToken cancellationToken)
    {
        request = request with { Name = ReadName(request.Name) };

        // A new user has no limit to add to, so "+30d" means 30 days.
        request = request with { ExpiresText = WithoutPlus(request.ExpiresText), QuotaText = WithoutPlus(request.QuotaText) };
        ChangeUsers change = ChangeMapping.ForUser(request, isOnHold: false, NowUnixMs);
        await WaitForVersionAsync(change, cancellationToken);
        if (!FitsPatch(change))
        {
            await requests.WaitForAgreementAsync(Command.KindOneofCase.ChangeUsers, cancellationToken);
        }

        Plan? plan = request.Plan is null ? null : PlanMapping.Get(await updates.ReadAsync(cancellationToken), request.Plan);
        UserRecord added = Sales.NewUser(request.Name, plan, change, NowUnixMs);
        await updates.SendAsync(
            new Command
            {
                SaveUsers = new SaveUsers { Users = { added }, AreNew = true },
            },
            cancellationToken
        );
        return Get(request.Name) with { DeviceWarnings = gaps.For(request.MaxDevices ?? plan?.Devices, requests.Fleet) };
    }

    /// <summary>Changes the given fields.</summary>
    public async Task<UserResponse> UpdateAsync(UserRequest request, CancellationToken cancellationToken)
    {
        FleetUser user = await FindAsync(request.Name, cancellationToken);
        ChangeUsers change = ChangeMapping.ForUser(request, user.HoldMs > 0, NowUnixMs);
        await WaitForVersionAsync(change, cancellationToken);
        if (change.HasLimitBytes && !PlanCommands.AreEnabled(requests.Fleet))
        {
            // Until an upgrade is finished, only the quota can be set.
            change.Patch.QuotaBytes = Purchases.WithLimit(user, change.LimitBytes, NowUnixMs).QuotaBytes;
        }

        bool affectsLinks =
            change
            is { Patch.HasGroups: true }
                or { HasId: true }
                or { HasVmessId: true }
                or { HasTrojanPassword: true }
                or { HasShadowsocksPassword: true }
                or { Credentials.Count: > 0 };
        AccessImpact? impact = affectsLinks
            ? check.Require(requests.Fleet, [UserChanges.Apply(user, change, NowUnixMs)], request.Force)
            : null;
        return await ChangeAsync(request.Name, change, cancellationToken) with
        {
            Impact = impact,
            DeviceWarnings = gaps.For(request.MaxDevices, requests.Fleet),
        };
    }

    /// <summary>Changes the name. The links, the usage and open connections stay.</summary>
    public async Task<UserResponse> RenameAsync(RenameUserRequest request, CancellationToken cancellationToken)
    {
        string newName = ReadName(request.NewName);
        FleetUser user = UserLookup.Get((await updates.ReadAsync(cancellationToken)).Users, request.Name);
        var rename = new RenameUser { User = user.Number, NewName = newName };
        await requests.SendAsync(new Command { RenameUser = rename }, cancellationToken);
        return Get(newName);
    }

    /// <summary>Adds time or data to what the user has when the change commits.</summary>
    public async Task<UserResponse> ExtendAsync(ExtendUserRequest request, CancellationToken cancellationToken)
    {
        ChangeUsers change = ChangeMapping.ForExtension(request.Days, request.Bytes, request.By, request.Kind, request.Plan);
        AccessImpact? impact = null;
        if (request.Kind is not null)
        {
            await WaitForVersionAsync(change, cancellationToken);
            FleetData fleet = await updates.ReadAsync(cancellationToken);
            FleetUser user = UserLookup.Get(fleet.Users, request.Name);
            if (change.Repeats && !Purchases.CanRepeat(fleet, user))
            {
                throw OperatorException.Invalid(
                    Message.Of("no_term", $"{user.Name:name} has no plan or earlier term to repeat. Give a plan, or a time such as 30d.")
                );
            }

            if (change is { Repeats: false, HasPlan: false } && Purchases.LacksTime(user, change, NowUnixMs))
            {
                throw OperatorException.Invalid(
                    Message.Of(
                        "purchase_lacks_time",
                        $"{user.Name:name} has expired, and could not use the data. Renew with a time, such as 30d."
                    )
                );
            }

            // A plan replaces the groups. The customer has paid, so that is reported, and never refused.
            FleetUser paid = Purchases.Apply(fleet, user, change, NowUnixMs);
            impact = paid.Groups == user.Groups ? null : check.Require(fleet, [paid], force: true);
        }

        return await ChangeAsync(request.Name, change, cancellationToken) with
        {
            Impact = impact,
        };
    }

    /// <summary>Takes back the latest purchase.</summary>
    public async Task<UserResponse> UndoPurchaseAsync(UndoPurchaseRequest request, CancellationToken cancellationToken)
    {
        FleetUser user = UserLookup.Get((await updates.ReadAsync(cancellationToken)).Users, request.Name);
        var undo = new UndoPurchase { User = user.Number, Purchase = request.Purchase ?? user.History.Latest?.UnixMs ?? 0 };
        await requests.SendAsync(new Command { UndoPurchase = undo }, cancellationToken);
        return Get(user.Name);
    }

    /// <summary>Replaces the UUID and the token. During the grace period the old ones work, and lead to the new links.</summary>
    public async Task<UserResponse> RenewAsync(RenewUserRequest request, CancellationToken cancellationToken)
    {
        if (request.GraceDays is < 0 or > MaxGraceDays)
        {
            throw OperatorException.Invalid($"'graceDays' (--grace-days) must be 0 to {MaxGraceDays}.");
        }

        FleetUser user = await FindAsync(request.Name, cancellationToken);
        var patch = new PatchUser
        {
            Name = user.Name,
            NewId = Guid.NewGuid().ToString(),
            GraceDays = (uint)request.GraceDays,
        };

        // To revoke links is the purpose of a renewal, so it is never refused.
        FleetData fleet = requests.Fleet with { Users = FleetUsers.None.Set(user) };
        AccessImpact? impact = check.Require(fleet, [FleetUser.From(Patches.Apply(user.ToRecord(), patch, NowUnixMs))], force: true);
        return await RenewAsync(patch, cancellationToken) with
        {
            Impact = impact is null ? null : impact with { LocksOutEveryone = false },
        };
    }

    private async Task<UserResponse> RenewAsync(PatchUser patch, CancellationToken cancellationToken)
    {
        if (!CommandKinds.IsAgreed(requests.Fleet, Command.KindOneofCase.RenewUser))
        {
            return await PatchAsync(patch, cancellationToken);
        }

        var renew = new RenewUser
        {
            Name = patch.Name,
            NewId = patch.NewId,
            NewToken = Guid.NewGuid().ToString(),
            GraceDays = patch.GraceDays,
        };
        await updates.SendAsync(new Command { RenewUser = renew }, cancellationToken);
        return Get(patch.Name);
    }

    /// <summary>Starts a new quota period.</summary>
    public async Task<UserResponse> ResetUsageAsync(string name, CancellationToken cancellationToken) =>
        await PatchAsync(new PatchUser { Name = (await FindAsync(name, cancellationToken)).Name, ResetsUsage = true }, cancellationToken);

    /// <summary>Removes a user.</summary>
    public async Task<RemovedUserResponse> DeleteAsync(string name, CancellationToken cancellationToken)
    {
        await updates.ReadAsync(cancellationToken);
        FleetUser user = Find(name);
        await updates.SendAsync(new Command { RemoveUsers = new RemoveUsers { Names = { user.Name } } }, cancellationToken);
        return new RemovedUserResponse(user.Name, UnmanagedAccess.WarnOf(requests.Fleet, [user]));
    }

    private static LinkDetails DetailsOf(ClientServer server, int link) =>
        new(link, InboundReport.Summary(server), [.. ClientApps.For(system: null, [server]).Select(app => app.Name)]);

    private static string ReadName(string typed)
    {
        string name = UserNames.Clean(typed);
        if (!UserCommands.IsName(name) || UserNames.Fold(name).Length == 0)
        {
            throw OperatorException.Invalid(
                Message.Of(
                    "invalid_user_name",
                    $"'{FleetRules.ToText(name):name}' is not a valid user name. "
                        + $"Use 1 to {UserCommands.NameLength:max} characters on one line, without leading or trailing spaces."
                )
            );
        }

        return name is "." or ".." && RequestContext.Current is { IsCompatibility: false }
            ? throw OperatorException.Invalid($"A user cannot be named '{name}', because no URL could refer to it. Use another name.")
            : name;
    }

    private static string? WithoutPlus(string? typed) => typed is null ? null : TypedText.AfterPlus(typed) ?? typed;

    // Whether a fleet whose upgrade is unfinished can make the change. Its users have none of the new fields to clear.
    private static bool FitsPatch(ChangeUsers change) =>
        change is { AddMs: 0, AddBytes: 0, ResetDayOfMonth: 0, Id: "", VmessId: "", TrojanPassword: "", ShadowsocksPassword: "" };

    private Task WaitForVersionAsync(ChangeUsers change, CancellationToken cancellationToken) =>
        ChangeMapping.VersionFor(change) is { } version ? requests.WaitForVersionAsync(version, cancellationToken) : Task.CompletedTask;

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
        : SubscriptionPort.Of(
            OperatorDocument.Parse(fleet.Vpn.Text, "the VPN config").ToJson(),
            settings.Run,
            settings.Port,
            site.Address.ToString()
        );

    private FleetUser Find(string name) => UserLookup.Get(requests.Fleet.Users, name);

    // This replica may not have seen the user yet.
    private async Task<FleetUser> FindAsync(string name, CancellationToken cancellationToken) =>
        requests.Fleet.Users.Users.GetValueOrDefault(name) ?? UserLookup.Get((await updates.ReadAsync(cancellationToken)).Users, name);
}
