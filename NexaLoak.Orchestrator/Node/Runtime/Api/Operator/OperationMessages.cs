using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Api.Operator;

/// <summary>Converts between an operation's records and HTTP messages, on the client's side.</summary>
internal static class OperationMessages
{
    /// <summary>The v2 request, with each field in the path, the query or the body.</summary>
    public static HttpRequestMessage CreateRequest(ApiOperation operation, object request, bool isDryRun) =>
        CreateRequest(ApiV2.Prefix, operation.Route, FieldsOf(request, operation.RequestType), operation.HasJsonBody, isDryRun);

    /// <summary>The fields of a record that are not <c>null</c>.</summary>
    public static JsonObject FieldsOf(object request, JsonTypeInfo type) =>
        JsonSerializer.SerializeToNode(request, ForClient(type))!.AsObject();

    /// <summary>A request for a route of either version.</summary>
    public static HttpRequestMessage CreateRequest(string prefix, HttpRoute route, JsonObject fields, bool hasJsonBody, bool isDryRun)
    {
        string path = prefix + route.Path;
        foreach (string name in route.Parameters)
        {
            // An empty segment would select another route.
            string value = $"{fields[name]}".NullIfEmpty() ?? throw OperatorException.Invalid($"The {name} must not be empty.");
            path = path.Replace($"{{{name}}}", Uri.EscapeDataString(value), StringComparison.Ordinal);
            fields.Remove(name);
        }

        QueryString query = isDryRun ? QueryString.Create(DryRunFlag.Name, "true") : QueryString.Empty;
        var method = HttpMethod.Parse(route.Method);
        if (hasJsonBody)
        {
            return new(method, path + query.ToUriComponent())
            {
                Content = new StringContent(fields.ToJsonString(), null, "application/json"),
            };
        }

        foreach ((string name, JsonNode? value) in fields)
        {
            JsonNode?[] items = value is JsonArray list ? list.ToArray() : [value];
            query = items.Aggregate(query, (all, item) => all.Add(name, $"{item}"));
        }

        return new(method, path + query.ToUriComponent());
    }

    /// <summary>Reads a response of v2, or the default JSON form of v1.</summary>
    public static TResponse ReadResponse<TRequest, TResponse>(this ApiOperation<TRequest, TResponse> operation, string json)
        where TRequest : class
        where TResponse : class => (TResponse)JsonSerializer.Deserialize(json, ForClient(operation.ResponseType!))!;

    /// <summary>The type without nulls, which would clear their fields, and tolerant of the fields that a newer node adds.</summary>
    public static JsonTypeInfo ForClient(JsonTypeInfo type)
    {
        var options = new JsonSerializerOptions(type.Options)
        {
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
        };
        options.MakeReadOnly();
        return options.GetTypeInfo(type.Type);
    }
}
