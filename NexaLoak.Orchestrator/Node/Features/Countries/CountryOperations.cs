using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Features.Countries;

/// <summary>The API for countries.</summary>
internal static class CountryOperations
{
    private static readonly CountriesJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<PageRequest, Page<CountryResponse>> List = new(
        Json,
        "listCountries",
        "GET /countries",
        Scopes.Read,
        "List countries with their DNS names, servers and users.",
        ListCountries
    );

    public static readonly ApiOperation<CountryRequest, CountryResponse> Update = new(
        Json,
        "updateCountry",
        "PATCH /countries/{country}",
        Scopes.Operate,
        "Give a country a DNS name, or change the given settings. Null restores a default.",
        (request, context) => context.Get<CountryService>().UpdateAsync(request, context.Cancellation)
    );

    public static readonly ApiOperation<DeleteCountryRequest, CountryResponse> Delete = new(
        Json,
        "deleteCountry",
        "DELETE /countries/{country}",
        Scopes.Operate,
        "Remove a country's DNS name and settings, and return them. Its servers stay.",
        (request, context) => context.Get<CountryService>().DeleteAsync(request.Country, context.Cancellation)
    );

    /// <summary>Adds the routes.</summary>
    public static void MapPools(this IEndpointRouteBuilder routes) => routes.MapOperations(List, Update, Delete);

    private static Page<CountryResponse> ListCountries(PageRequest request, RequestContext context) =>
        context.Page(request, CountryMapping.ListAll(context.Fleet, context.NowUnixMs), one => one.Country, one => one);
}
