using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Monitoring;

/// <summary>The API for advice that the operator has decided against.</summary>
internal static class AdviceOperations
{
    public static readonly ApiOperation<DismissAdviceRequest, DismissAdviceResponse> Dismiss = new(
        new AdviceJson(ContractJson.CreateOptions()),
        "dismissAdvice",
        "PUT /advice/{id}",
        Scopes.Operate,
        "Hide advice from the status and the dashboard, or show it again.",
        DismissAsync
    );

    private static async Task<DismissAdviceResponse> DismissAsync(DismissAdviceRequest request, RequestContext context)
    {
        IEnumerable<string> current = context.Get<StatusReader>().Read().Advice!.Select(advice => advice.Id);
        string[] known = [.. current.Union(context.Fleet.Alerts.Dismissed)];
        string id = request.Id.Trim().ToLowerInvariant();
        if (!known.Contains(id))
        {
            string choice = known.Length == 0 ? "The status has none." : $"Choose from: {string.Join(", ", known)}.";
            throw OperatorException.NotFound($"There is no advice '{FleetRules.ToText(id, FleetLimits.NameLength)}'. {choice}");
        }

        var command = new DismissAdvice { Id = id, IsDismissed = request.Dismissed ?? true };
        await context.SendAsync(new Command { DismissAdvice = command });
        return new DismissAdviceResponse(id, command.IsDismissed);
    }
}
