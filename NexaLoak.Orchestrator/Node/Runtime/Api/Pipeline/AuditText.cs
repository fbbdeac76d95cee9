using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>A request as the audit log records it: the operation's ID, and the fields that are not sensitive.</summary>
internal static class AuditText
{
    /// <summary>The text for the fields that a caller has sent.</summary>
    public static string OfInput(ApiOperation operation, JsonObject input)
    {
        string[] fields =
        [
            .. from field in operation.RequestType.Fields()
            where input.ContainsKey(field.Name) && field.Attribute<SensitiveAttribute>() is null
            let value = input[field.Name]
            let text = value is JsonValue ? value.ToString()
            : value is JsonArray list && list.All(item => item is JsonValue) ? $"[{string.Join(", ", list)}]"
            : value?.ToJsonString() ?? "null"
            select $"{field.Name}={RequestBinder.Quote(text)}",
        ];
        return fields.Length == 0 ? operation.Id : $"{operation.Id} ({string.Join(", ", fields)})";
    }

    /// <summary>The text for a request that an adapter has built.</summary>
    public static string OfRequest(ApiOperation operation, object request)
    {
        JsonObject fields = JsonSerializer.SerializeToNode(request, operation.RequestType)!.AsObject();
        foreach ((string name, JsonNode? value) in fields.ToArray())
        {
            if (value is null && (request as PatchRequest)?.Clears(name) is not true)
            {
                fields.Remove(name);
            }
        }

        return OfInput(operation, fields);
    }
}
