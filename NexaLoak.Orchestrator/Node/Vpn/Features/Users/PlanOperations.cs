using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Administration;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>The API for plans.</summary>
internal static class PlanOperations
{
    private static readonly PlansJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<PageRequest, Page<PlanResponse>> List = new(
        Json,
        "listPlans",
        "GET /plans",
        Scopes.Users,
        "List the plans, the shortest first.",
        (request, context) => context.Page(request, context.Fleet.Plans.Values, PlanMapping.SortKey, PlanMapping.ToResponse)
    );

    public static readonly ApiOperation<PlanRequest, PlanResponse> Create = new(
        Json,
        "createPlan",
        "POST /plans",
        Scopes.Users,
        "Add a plan. A limit that is not given is unlimited.",
        (request, context) => SaveAsync(request with { Name = PlanMapping.ReadName(request.Name) }, isNew: true, context)
    )
    {
        Creates = true,
        Recover = Describe,
    };

    public static readonly ApiOperation<PlanRequest, PlanResponse> Update = new(
        Json,
        "updatePlan",
        "PATCH /plans/{name}",
        Scopes.Users,
        "Change the given fields of a plan, for later sales and renewals. Null clears a field.",
        (request, context) => SaveAsync(request, isNew: false, context)
    )
    {
        Recover = Describe,
    };

    public static readonly ApiOperation<NameRequest, RemovedResponse> Delete = new(
        Json,
        "deletePlan",
        "DELETE /plans/{name}",
        Scopes.Users,
        "Remove a plan. Its accounts keep their limits and their term.",
        DeleteAsync
    )
    {
        Recover = (request, _) => new RemovedResponse(request.Name),
    };

    /// <summary>Adds the routes.</summary>
    public static void MapPlans(this IEndpointRouteBuilder routes) => routes.MapOperations(List, Create, Update, Delete);

    private static PlanResponse Describe(PlanRequest request, RequestContext context) =>
        PlanMapping.ToResponse(PlanMapping.Get(context.Fleet, request.Name));

    private static async Task<PlanResponse> SaveAsync(PlanRequest request, bool isNew, RequestContext context)
    {
        await context.SendAsync(
            new Command
            {
                SavePlan = new SavePlan { Plan = PlanMapping.ToPatch(request), IsNew = isNew },
            }
        );
        return Describe(request, context);
    }

    private static async Task<RemovedResponse> DeleteAsync(NameRequest request, RequestContext context)
    {
        await context.SendAsync(new Command { RemovePlan = new RemovePlan { Name = request.Name } });
        return new RemovedResponse(request.Name);
    }
}
