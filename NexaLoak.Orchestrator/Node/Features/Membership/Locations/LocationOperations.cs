using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Membership.Locations;

/// <summary>The API for a server's title and country.</summary>
internal static class LocationOperations
{
    public static readonly ApiOperation<UpdateServerRequest, ServerLocationResponse> Update = new(
        new LocationJson(ContractJson.CreateOptions()),
        "updateServer",
        "PATCH /servers/{name}",
        Scopes.Operate,
        "Set or clear a server's title and country.",
        UpdateAsync
    )
    {
        Recover = Describe,
    };

    private static async Task<ServerLocationResponse> UpdateAsync(UpdateServerRequest request, RequestContext context)
    {
        var edit = new EditServer { Name = request.Name };
        if (request.Title is not null || request.Clears(nameof(request.Title)))
        {
            edit.Title = KnownSpelling(TypedTitle.Parse(request.Title ?? ""), request.Name, context.Fleet);
        }

        if (request.Country is not null || request.Clears(nameof(request.Country)))
        {
            edit.Country = TypedCountry.Parse(request.Country ?? "");
        }

        if (!edit.HasTitle && !edit.HasCountry)
        {
            throw OperatorException.Invalid("There is nothing to change. Give a title, a country or both.");
        }

        await context.SendAsync(new Command { EditServer = edit });
        return Describe(request, context);
    }

    /// <summary>Another server's spelling of the title, because apps would list two. A server may still respell its own.</summary>
    public static string KnownSpelling(string title, string server, FleetData fleet)
    {
        FleetNode[] alike = [.. fleet.Nodes.Values.Where(node => node.Title.Equals(title, StringComparison.OrdinalIgnoreCase))];
        return alike.Length == 0 || alike.Any(node => node.Name == server || node.Title == title) ? title : alike[0].Title;
    }

    private static ServerLocationResponse Describe(UpdateServerRequest request, RequestContext context) =>
        context.Fleet.Nodes.GetValueOrDefault(request.Name) is { } node
            ? new(node.Name, node.Title.NullIfEmpty(), node.Profile.Country.NullIfEmpty(), node.Profile.Country != node.Assigned.Country)
            : throw OperatorException.NotFound(ServerNameError.Explain(context.Fleet, request.Name));
}
