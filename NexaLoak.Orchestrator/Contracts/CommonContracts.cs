using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

/// <summary>The request of an operation without input.</summary>
internal sealed record EmptyRequest;

/// <summary>The request of an operation whose only input is the name in its path.</summary>
internal sealed record NameRequest(string Name);

/// <summary>A request that uploads a configuration file as text.</summary>
internal sealed record ContentRequest([property: Sensitive, Description("The text of the file.")] string Content);

/// <summary>The resource that an operation has removed.</summary>
internal sealed record RemovedResponse(string Name);

/// <summary>Selects one page of a list.</summary>
internal record PageRequest(
    [property: Description("Maximum number of items, 1 to 1000. The default is 100.")] int? Limit = null,
    [property: Description("The nextCursor of the previous page.")] string? Cursor = null
);

/// <summary>One page of a list.</summary>
internal sealed record Page<T>(
    IReadOnlyList<T> Items,
    [property: Description("Number of items on all pages.")] int Total,
    [property: Description("Pass it as cursor to get the next page. Null on the last page.")] string? NextCursor
);

/// <summary>A request in which an absent field keeps its value, and <c>null</c> clears it, as in JSON Merge Patch.</summary>
internal abstract record PatchRequest
{
    /// <summary>The fields that the caller has set to <c>null</c>.</summary>
    [JsonIgnore]
    public IReadOnlyList<string> NullFields { get; set; } = [];

    /// <summary>Whether the caller has set the property to <c>null</c>.</summary>
    public bool Clears(string property) => NullFields.Contains(property, StringComparer.OrdinalIgnoreCase);
}

internal sealed record QrCodeResponse([property: Description("1 is dark and 0 is light, with the border.")] IReadOnlyList<string> Rows);
