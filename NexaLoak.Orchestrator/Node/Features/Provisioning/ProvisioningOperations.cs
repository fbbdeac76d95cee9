using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Clouds;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>The API for cloud providers, orders, scaling and deletions.</summary>
internal static class ProvisioningOperations
{
    private const int MaxServers = 1_000;
    private static readonly TimeSpan AgreementTimeout = TimeSpan.FromSeconds(10);
    private static readonly ProvisioningJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<EmptyRequest, CloudsResponse> GetClouds = new(
        Json,
        "getClouds",
        "GET /clouds",
        Scopes.Read,
        "Show cloud providers, limits, costs and unknown servers.",
        (_, context) => Describe(context.Get<CloudPlanReader>().Current, context)
    );

    public static readonly ApiOperation<CloudConfigRequest, CloudsResponse> SetConfig = new(
        Json,
        "setCloudConfig",
        "PUT /clouds/config",
        Scopes.Operate,
        "Set the cloud config. One with scripts or SSH keys needs the scope admin.",
        (request, context) =>
            SetConfigAsync(new DocumentBundle(request.Content, request.Files ?? new Dictionary<string, string>()), basis: null, context)
    );

    public static readonly ApiOperation<CloudAccountRequest, CloudsResponse> SetAccount = new(
        Json,
        "setCloudAccount",
        "PUT /clouds/accounts/{name}",
        Scopes.Operate,
        "Add or replace one provider in the cloud config, and set the limits.",
        (request, context) => EditConfigAsync(config => CloudAccounts.Set(config, request), context)
    );

    public static readonly ApiOperation<NameRequest, CloudsResponse> DeleteAccount = new(
        Json,
        "deleteCloudAccount",
        "DELETE /clouds/accounts/{name}",
        Scopes.Operate,
        "Remove a provider that has no servers.",
        (request, context) => EditConfigAsync(config => CloudAccounts.Remove(config, request.Name, context.Fleet), context)
    );

    public static readonly ApiOperation<EmptyRequest, CloudsResponse> CheckClouds = new(
        Json,
        "checkClouds",
        "GET /clouds/checks",
        Scopes.Operate,
        "Check each provider's token, and what its regions offer.",
        CheckAsync
    );

    public static readonly ApiOperation<EmptyRequest, CloudsResponse> Resume = new(
        Json,
        "resumeProvisioning",
        "POST /clouds/resume",
        Scopes.Operate,
        "Resume provisioning at all providers.",
        ResumeAsync
    );

    public static readonly ApiOperation<EmptyRequest, AllowDeletionsResponse> AllowDeletions = new(
        Json,
        "allowDeletions",
        "POST /clouds/allow-deletions",
        Scopes.Operate,
        "Resume automatic deletions after a restore or a recovery.",
        (_, context) => context.Get<DeletionService>().AllowAsync(context.Cancellation)
    );

    public static readonly ApiOperation<CloudServerRequest, CloudServerResponse> KeepServer = new(
        Json,
        "keepCloudServer",
        "POST /cloud-servers/{server}/keep",
        Scopes.Operate,
        "Exempt an unknown server or an orphaned address from automatic deletion.",
        (request, context) => context.Get<DeletionService>().KeepAsync(request.Server.Trim(), context.Cancellation)
    );

    public static readonly ApiOperation<CloudServerRequest, CloudServerResponse> DeleteServer = new(
        Json,
        "deleteCloudServer",
        "DELETE /cloud-servers/{server}",
        Scopes.Operate,
        "Delete an unknown server, an orphaned address, or the server of an unfinished order.",
        (request, context) => context.Get<DeletionService>().DeleteAsync(request.Server.Trim(), context.Cancellation)
    );

    public static readonly ApiOperation<CloudServerRequest, CloudServerResponse> ForgetServer = new(
        Json,
        "forgetCloudServer",
        "POST /cloud-servers/{server}/forget",
        Scopes.Operate,
        "End a deletion that the provider cannot confirm.",
        (request, context) => context.Get<DeletionService>().ForgetAsync(request.Server.Trim(), context.Cancellation)
    );

    public static readonly ApiOperation<CreateOrderRequest, OrderResponse> CreateOrder = new(
        Json,
        "createOrder",
        "POST /orders",
        Scopes.Operate,
        "Provision a server, optionally to replace another.",
        (request, context) => context.Get<OrderService>().CreateAsync(request, context.Cancellation)
    )
    {
        Creates = true,
    };

    public static readonly ApiOperation<CloudTestRequest, CloudTestResponse> TestCloud = new(
        Json,
        "testCloud",
        "POST /clouds/test",
        Scopes.Operate,
        "Test a provider: create a server, set it up, add an address, and delete both. A dry run shows the price.",
        (request, context) => context.Get<CloudTestService>().StartAsync(request, context.Cancellation)
    );

    public static readonly ApiOperation<GetOrderRequest, OrderResponse> GetOrder = new(
        Json,
        "getOrder",
        "GET /orders/{id}",
        Scopes.Read,
        "Show the progress of an order.",
        (request, context) =>
            context.Fleet.Machines.Machines.GetValueOrDefault(request.Id) is { IsTest: true } test
                ? CloudTestReport.Of(context.Fleet, test, context.NowUnixMs)
                : OrderMapping.ToResponse(context.Fleet, request.Id, context.NowUnixMs)
    );

    public static readonly ApiOperation<ScaleRequest, ScaleResponse> Scale = new(
        Json,
        "scaleFleet",
        "POST /scale",
        Scopes.Operate,
        "Provision or delete servers to reach a number.",
        ScaleAsync
    )
    {
        IsResumable = true,
    };

    /// <summary>Adds the routes.</summary>
    public static void MapMachines(this IEndpointRouteBuilder routes) =>
        routes.MapOperations(
            GetClouds,
            SetConfig,
            SetAccount,
            DeleteAccount,
            CheckClouds,
            Resume,
            AllowDeletions,
            KeepServer,
            DeleteServer,
            ForgetServer,
            CreateOrder,
            TestCloud,
            GetOrder,
            Scale
        );

    private static CloudsResponse Describe(CloudPlan plan, RequestContext context) =>
        CloudMapping.ToResponse(plan, context.Fleet, context.Get<IRaft>().Status.Term, context.NowUnixMs) with
        {
            Obstacles = CloudObstacles.Of(plan, context.Fleet, context.NowUnixMs),
        };

    private static Task<CloudsResponse> CheckAsync(EmptyRequest request, RequestContext context) =>
        context.Get<CloudPlanReader>() is { IsKnown: true } plans
            ? DescribeWithChecksAsync(plans.Current, context)
            : throw OperatorException.Unavailable("This server cannot read the cloud config yet. Run the command on the leader.");

    // A dry run stores no script and leaves no audit entry, so it must not run one.
    private static async Task<CloudsResponse> DescribeWithChecksAsync(CloudPlan plan, RequestContext context)
    {
        IEnumerable<ICloud> clouds = plan.Clouds.Where(cloud => !(cloud.IsScript && context.IsDryRun));
        TimeProvider time = context.Get<TimeProvider>();
        IReadOnlyList<CloudCheck> checks = await CloudChecks.RunAsync(clouds, plan.Limits, null, time, context.Cancellation);
        return Describe(plan, context) with { Checks = checks };
    }

    private static Task<CloudsResponse> EditConfigAsync(Action<JsonObject> edit, RequestContext context)
    {
        FleetData basis = context.Fleet;
        DocumentBundle? stored = context.Get<CloudPlanReader>().RequireText() is { } text ? DocumentBundle.Parse(text) : null;
        JsonObject config = ConfigurationSource.Edit("clouds", stored?.Document);
        edit(config);
        return SetConfigAsync(new DocumentBundle(config.ToJsonString(), stored?.Files ?? new Dictionary<string, string>()), basis, context);
    }

    // With a basis, the config is refused if the stored one has changed since.
    private static async Task<CloudsResponse> SetConfigAsync(DocumentBundle bundle, FleetData? basis, RequestContext context)
    {
        string text = bundle.ToString();
        CloudPlan plan = OperatorException.Validate(() => context.Get<CloudDocument>().Read(text));
        if (plan.HasScripts && !context.Caller.May(Scopes.Admin))
        {
            throw new OperatorException(
                "Scripts under 'exec' or 'setUp' run on the fleet's servers. Use a token with the scope admin, or remove them."
            )
            {
                Error = ApiError.Forbidden,
            };
        }

        if (plan.SshKeys.Count > 0 && !context.Caller.May(Scopes.Admin))
        {
            throw new OperatorException("The 'sshKeys' can log in to new servers. Use a token with the scope admin, or remove them.")
            {
                Error = ApiError.Forbidden,
            };
        }

        if (plan.HasScripts || plan.SshKeys.Count > 0)
        {
            context.RequireMayRunPrograms("exec, setUp, sshKeys");
        }

        // An earlier version rejects the whole config over a key that it does not know, and would stop replacing servers.
        if (
            plan.DeletionsPerHour is not null
            && !await context.Get<FleetRequests>().WaitAsync(DeletionRules.AreReplicated, AgreementTimeout, context.Cancellation)
        )
        {
            throw new OperatorException("limits.deletionsPerHour needs this version on all voters, and 'nexaloak upgrade finish'.")
            {
                Error = ApiError.UpgradeUnfinished,
            };
        }

        if (
            plan.NewSetting is { } setting
            && !await context.Get<FleetRequests>().WaitAsync(MonthlyBudget.IsItemized, AgreementTimeout, context.Cancellation)
        )
        {
            throw new OperatorException($"{setting} needs this version on all voters, and 'nexaloak upgrade finish'.")
            {
                Error = ApiError.UpgradeUnfinished,
            };
        }

        // Scripts run with the node's rights.
        context.IsSecurityEvent |= plan.HasScripts || plan.SshKeys.Count > 0;
        IFleetSecrets secrets = context.Get<IFleetSecrets>();
        await (
            basis is null
                ? secrets.SetAsync(SecretNames.Clouds, text, context.Caller.Name, context.Cancellation)
                : secrets.ReplaceAsync(basis, SecretNames.Clouds, text, context.Caller.Name, context.Cancellation)
        );

        // The new config may fix what a provider has refused.
        FleetData fleet = context.Fleet;
        if (CommandKinds.IsAgreed(fleet, Command.KindOneofCase.LiftPauses) && fleet.Machines.Pauses(context.NowUnixMs).Any())
        {
            await context.SendAsync(new Command { LiftPauses = new LiftPauses() });
        }

        // The config is stored whatever the checks find: the operator may need to change it while a provider is down.
        return await DescribeWithChecksAsync(plan, context);
    }

    private static async Task<CloudsResponse> ResumeAsync(EmptyRequest request, RequestContext context)
    {
        await context.SendAsync(new Command { ResumeOrders = new ResumeOrders() });
        return Describe(context.Get<CloudPlanReader>().Current, context);
    }

    private static async Task<ScaleResponse> ScaleAsync(ScaleRequest request, RequestContext context)
    {
        if (request.Servers is < 1 or > MaxServers)
        {
            throw OperatorException.Invalid($"The number of servers must be 1 to {MaxServers}.");
        }

        TimeSpan wait = request.WaitSeconds switch
        {
            null => MachineOrders.UsualWait,
            < 0 => throw OperatorException.Invalid("'waitSeconds' must not be negative."),
            { } seconds => TimeSpan.FromSeconds(seconds),
        };
        return await context
            .Get<OrderService>()
            .ScaleAsync(await context.Get<FleetUpdates>().ReadAsync(context.Cancellation), request.Servers, wait, context.Cancellation);
    }
}
