using System.ComponentModel;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Api.OpenApi;

/// <summary>Derives JSON Schemas from the serializer's metadata. Response records become named components.</summary>
internal sealed class SchemaCatalog
{
    private readonly Dictionary<string, Type> _types = [];
    private bool _isInEvent;

    /// <summary>The named schemas so far.</summary>
    public JsonObject Components { get; } = [];

    /// <summary>The schema of a request body with these fields.</summary>
    public JsonObject OfRequest(IEnumerable<JsonPropertyInfo> fields) => OfObject([.. fields], isRequest: true);

    /// <summary>The schema of a response.</summary>
    public JsonObject OfResponse(JsonTypeInfo type) => Of(type, isRequest: false);

    /// <summary>The schema of a response with these fields.</summary>
    public JsonObject OfResponse(IEnumerable<JsonPropertyInfo> fields) => OfObject([.. fields], isRequest: false);

    /// <summary>The schema of a stream whose events describe a record.</summary>
    public JsonObject OfEvents(JsonTypeInfo type)
    {
        _isInEvent = true;
        var schema = new JsonObject { ["type"] = "string", ["contentSchema"] = Register(type) };
        _isInEvent = false;
        return schema;
    }

    /// <summary>The schema of a path or query parameter.</summary>
    public JsonObject OfParameter(JsonPropertyInfo field) => OfValue(field, isRequest: true);

    /// <summary>A reference to a named schema.</summary>
    public static JsonObject Reference(string name) => new() { ["$ref"] = $"#/components/schemas/{name}" };

    /// <summary>An array of strings.</summary>
    public static JsonArray Strings(IEnumerable<string> values) => [.. values.Select(value => (JsonNode)value)];

    private static string NameOf(Type type) =>
        type.IsGenericType ? NameOf(type.GenericTypeArguments[0]) + type.Name.Split('`')[0]
        : type.Name.EndsWith("Response", StringComparison.Ordinal) ? type.Name[..^"Response".Length]
        : type.Name;

    private static JsonObject OfScalar(Type type, string scalar)
    {
        var schema = new JsonObject { ["type"] = scalar };
        if (ContractFields.IsTimestamp(type))
        {
            schema["format"] = "date-time";
        }
        else if (scalar == "integer")
        {
            schema["format"] = type == typeof(int) || type == typeof(int?) ? "int32" : "int64";
        }

        if (ContractFields.IsUnsigned(type))
        {
            schema["minimum"] = 0;
        }

        return schema;
    }

    private JsonObject Of(JsonTypeInfo type, bool isRequest) =>
        type.Kind switch
        {
            _ when ContractFields.ScalarOf(type.Type) is { } scalar => OfScalar(type.Type, scalar),
            JsonTypeInfoKind.Enumerable => new() { ["type"] = "array", ["items"] = OfElement(type, isRequest) },
            JsonTypeInfoKind.Dictionary => new() { ["type"] = "object", ["additionalProperties"] = OfElement(type, isRequest) },
            JsonTypeInfoKind.Object => isRequest ? OfRequest(type.Fields()) : Register(type),
            _ => throw new NotSupportedException($"{type.Type.Name} has no JSON Schema. Use a record, a list or a scalar."),
        };

    private JsonObject OfElement(JsonTypeInfo collection, bool isRequest) =>
        Of(collection.Options.GetTypeInfo(collection.ElementType!), isRequest);

    private JsonObject Register(JsonTypeInfo record)
    {
        string name = NameOf(record.Type);

        // Some parts of the status have the names of other responses.
        name = _isInEvent && name.EndsWith("Status", StringComparison.Ordinal) && name != nameof(LiveStatus) ? $"Live{name}" : name;
        if (_types.TryAdd(name, record.Type))
        {
            Components[name] = OfObject([.. record.Fields()], isRequest: false);
        }

        return _types[name] == record.Type ? Reference(name) : throw new InvalidOperationException($"Two records are named {name}.");
    }

    // A response always has all its fields, and later versions may add some.
    private JsonObject OfObject(JsonPropertyInfo[] fields, bool isRequest)
    {
        var schema = new JsonObject
        {
            ["type"] = "object",
            ["properties"] = new JsonObject(fields.Select(field => KeyValuePair.Create(field.Name, (JsonNode?)OfField(field, isRequest)))),
            ["required"] = Strings(fields.Where(field => !isRequest || field.IsRequired).Select(field => field.Name)),
        };
        if (isRequest)
        {
            schema["additionalProperties"] = false;
        }

        return schema;
    }

    private JsonObject OfField(JsonPropertyInfo field, bool isRequest)
    {
        JsonObject schema = OfValue(field, isRequest);
        if (field.IsGetNullable && schema["type"] is { } type)
        {
            schema["type"] = Strings([(string)type!, "null"]);
            (schema["enum"] as JsonArray)?.Add((JsonNode?)null);
        }
        else if (field.IsGetNullable)
        {
            schema = new JsonObject { ["anyOf"] = new JsonArray(schema, new JsonObject { ["type"] = "null" }) };
        }

        if (field.Attribute<DescriptionAttribute>() is { } description)
        {
            schema["description"] = description.Description;
        }

        return schema;
    }

    private JsonObject OfValue(JsonPropertyInfo field, bool isRequest)
    {
        JsonObject schema = Of(field.Options.GetTypeInfo(field.PropertyType), isRequest);
        if (field.Attribute<OneOfAttribute>() is { } choice)
        {
            (schema["items"] ?? schema)["enum"] = Strings(choice.Values);
        }

        return schema;
    }
}
