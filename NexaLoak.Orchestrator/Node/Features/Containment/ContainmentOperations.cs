using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Containment;

/// <summary>The API for leak containment.</summary>
internal static class ContainmentOperations
{
    private static readonly ContainmentJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<EmptyRequest, ContainmentResponse> Get = new(
        Json,
        "getContainment",
        "GET /containment",
        Scopes.Read,
        "Get the state of leak containment.",
        (_, context) => ToResponse(context.Fleet, context.NowUnixMs)
    );

    public static readonly ApiOperation<UpdateContainmentRequest, ContainmentResponse> Update = new(
        Json,
        "updateContainment",
        "PATCH /containment",
        Scopes.Operate,
        "Switch leak containment, or change its settings.",
        UpdateAsync
    );

    public static readonly ApiOperation<PageRequest, Page<SuspectResponse>> ListSuspects = new(
        Json,
        "listSuspects",
        "GET /containment/suspects",
        Scopes.Users,
        "List quarantined, waiting, suspected and trusted users with the evidence.",
        List
    );

    public static readonly ApiOperation<UpdateSuspectRequest, SuspectResponse> UpdateSuspect = new(
        Json,
        "updateSuspect",
        "PUT /containment/suspects/{name}",
        Scopes.Users,
        "Trust, release or quarantine a user.",
        RuleAsync
    );

    /// <summary>Adds the routes.</summary>
    public static void MapContainment(this IEndpointRouteBuilder routes) => routes.MapOperations(Get, Update, ListSuspects, UpdateSuspect);

    private static async Task<ContainmentResponse> UpdateAsync(UpdateContainmentRequest request, RequestContext context)
    {
        SetContainment set = ToCommand(request);
        FleetData fleet = await context.Get<FleetUpdates>().ReadAsync(context.Cancellation);
        if (!fleet.Containment.IsOn && ContainmentCommands.Set(fleet, set).Fleet is { Containment.IsOn: true } enabled)
        {
            if (Describe(ContainmentReview.Problems(enabled)) is { Length: > 0 } problems)
            {
                throw new OperatorException(
                    Message.Of("containment_stays_off", $"Leak containment stays off. {Message.Join(" ", problems):problems}")
                );
            }

            set.First = ContainmentPlanner.Plan(enabled, context.NowUnixMs);
        }

        await context.SendAsync(new Command { SetContainment = set });
        return ToResponse(context.Fleet, context.NowUnixMs);
    }

    private static SetContainment ToCommand(UpdateContainmentRequest request)
    {
        var set = new SetContainment();
        if (request.Enabled is { } isOn)
        {
            set.IsOn = isOn;
        }

        if (request.AddressesPerDay is not null || request.Clears(nameof(request.AddressesPerDay)))
        {
            set.AddressesPerDay = request.AddressesPerDay is { } count ? (uint)Math.Max(0, count) : FleetContainment.None.AddressesPerDay;
        }

        if (request.UsersPerServer is not null || request.Clears(nameof(request.UsersPerServer)))
        {
            set.UsersPerServer = request.UsersPerServer is null or >= 0
                ? (uint)(request.UsersPerServer ?? 0)
                : throw OperatorException.Invalid(
                    Message.Of("invalid_users_per_server", $"The number of users per server must be positive, or 0 for unlimited.")
                );
        }

        if (request.AllowDomain is not null || request.Clears(nameof(request.AllowDomain)))
        {
            set.AllowsDomain = request.AllowDomain ?? false;
        }

        return set;
    }

    private static Message[] Describe(IEnumerable<Verdict> problems) =>
        [.. problems.Select(problem => Message.Join(". ", problem.Problem, problem.Remedy))];

    private static ContainmentResponse ToResponse(FleetData fleet, long nowUnixMs)
    {
        fleet = PublicServerChoice.Apply(fleet);
        FleetContainment containment = fleet.Containment;
        return new ContainmentResponse(
            containment.IsOn,
            (int)containment.AddressesPerDay,
            containment.UsersPerServer == 0 ? null : (int)containment.UsersPerServer,
            containment.AllowsDomain,
            [.. ContainmentReview.PrivateServers(fleet).Select(node => node.Name)],
            [.. fleet.Nodes.Values.Where(node => PublicServerChoice.IsPublic(fleet, node)).Select(node => node.Name)],
            ContainmentReview.NeededServers(fleet),
            containment.QuarantineServer.NullIfEmpty(),
            containment.QuarantinedUsers,
            (int)containment.WaitingUsers,
            AddressBudget.Left(fleet, nowUnixMs),
            Describe([.. ContainmentReview.Problems(fleet), .. ContainmentReview.Unobserved(fleet)])
        );
    }

    private static Page<SuspectResponse> List(PageRequest request, RequestContext context)
    {
        var report = new SuspectReport(context.Fleet, context.NowUnixMs);
        return context.Page(request, report.Listed, report.KeyOf, report.Describe);
    }

    private static async Task<SuspectResponse> RuleAsync(UpdateSuspectRequest request, RequestContext context)
    {
        FleetData fleet = await context.Get<FleetUpdates>().ReadAsync(context.Cancellation);
        var ruling = new RulingRecord
        {
            User = UserLookup.Get(fleet.Users, request.Name).Number,
            Kind = request.Action switch
            {
                "trust" => RulingKind.Trusted,
                "release" => RulingKind.Released,
                _ => RulingKind.QuarantinedByOperator,
            },
        };
        await context.SendAsync(new Command { RuleOnUser = ruling });
        return new SuspectReport(context.Fleet, context.NowUnixMs).Describe(UserLookup.Get(context.Fleet.Users, request.Name).Number);
    }
}
