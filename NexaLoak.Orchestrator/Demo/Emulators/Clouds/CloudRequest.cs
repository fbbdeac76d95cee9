using System.Collections.Immutable;
using System.Text.Json;

namespace NexaLoak.Orchestrator.Demo.Emulators.Clouds;

/// <summary>A request to an emulated provider.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Segments">The parts of the path behind the API's root.</param>
/// <param name="Query">What stands behind the path.</param>
/// <param name="Body">The JSON that came along; undefined for none.</param>
/// <param name="Machines">The provider's servers, as a list shows them now.</param>
/// <param name="MaxPageSize">Most items of a page; <c>null</c> for as many as are asked for.</param>
internal sealed record CloudRequest(string Method, string[] Segments, IQueryCollection Query, JsonElement Body, ImmutableArray<EmulatedMachine> Machines, int? MaxPageSize)
{
    private const int UsualPageSize = 25;

    /// <summary>A text of the body; empty when it is not there.</summary>
    public string Text(string key) => Body.ValueKind == JsonValueKind.Object && Body.TryGetProperty(key, out JsonElement value) ? value.ToString() : "";

    /// <summary>One page of a list, and the number of the next one.</summary>
    /// <param name="items">All items.</param>
    /// <param name="page">The page's number, from 1.</param>
    public (IEnumerable<T> Page, int? Next) Part<T>(IReadOnlyList<T> items, int page)
    {
        int wanted = int.TryParse(Query["per_page"], out int size) && size > 0 ? size : UsualPageSize;
        wanted = Math.Min(wanted, MaxPageSize ?? wanted);
        return (items.Skip((page - 1) * wanted).Take(wanted), items.Count > page * wanted ? page + 1 : null);
    }
}
