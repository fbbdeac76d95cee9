using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using NexaLoak.Orchestrator.Api.Pipeline;

namespace NexaLoak.Orchestrator.Api.OpenApi;

/// <summary>How one version of the API exposes an operation.</summary>
internal interface IRouteDescription
{
    /// <summary>The path prefix of the version.</summary>
    string Prefix { get; }

    /// <summary>The operation.</summary>
    ApiOperation Operation { get; }

    /// <summary>The route below the prefix.</summary>
    HttpRoute Route { get; }

    /// <summary>The operation ID in this version.</summary>
    string Id { get; }

    /// <summary>The status of a successful response.</summary>
    int SuccessStatus { get; }

    /// <summary>The fields in the path and the query.</summary>
    IEnumerable<JsonPropertyInfo> Parameters { get; }

    /// <summary>The OpenAPI request body, unless it is an upload; <c>null</c> for none.</summary>
    JsonObject? Body(SchemaCatalog schemas);

    /// <summary>The OpenAPI content of a successful response, unless the operation has its own media type.</summary>
    JsonObject Response(SchemaCatalog schemas);
}
