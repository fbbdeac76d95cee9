using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Primitives;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>Reads a v1 request. Parameter names are case-insensitive, and an empty number or flag that is no limit is absent.</summary>
internal static class V1Input
{
    /// <summary>The route's parameters as a record.</summary>
    /// <exception cref="OperatorException">A parameter is missing or malformed, or ignoring it would leave a limit unset.</exception>
    public static async Task<object> ReadAsync(V1Route route, HttpRequest request)
    {
        var input = new JsonObject();
        foreach (JsonPropertyInfo field in route.Parameters)
        {
            StringValues values = request.RouteValues[field.Name] is string inPath ? inPath : request.Query[field.Name];
            if (
                field.ItemType() is not null
                || (field.PropertyType == typeof(string) ? values.Count > 0 : !StringValues.IsNullOrEmpty(values))
            )
            {
                input[field.Name] = RequestBinder.FromUrl(field, values);
            }
            else if (values.Count > 0 && field.Attribute<LimitAttribute>() is not null)
            {
                throw OperatorException.Invalid($"'{field.Name}' is empty, so nothing was done. Give it a value, or leave it out.");
            }
        }

        if (route.BodyField is { } name)
        {
            using var body = new StreamReader(request.Body);
            input[name] = await body.ReadToEndAsync(request.HttpContext.RequestAborted);
        }

        await IgnoredInput.CheckAsync(route, request, input);
        return RequestBinder.Bind(input, route.InputType);
    }
}
