using Microsoft.OpenApi;
using Field = (string Name, Microsoft.OpenApi.OpenApiSchema Schema);

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>Schemas of the JSON that handlers build without a C# type.</summary>
internal static class ResponseSchemas
{
    private static OpenApiSchema Text => new() { Type = JsonSchemaType.String };

    private static OpenApiSchema Integer => new() { Type = JsonSchemaType.Integer, Format = "int64" };

    private static Field[] User =>
    [
        ("name", Text), ("id", Text), ("state", Text), ("note", Text), ("groups", ArrayOf(Text)),
        ("added", Text), ("expires", OrNull(Text)), ("seen", OrNull(Text)), ("holdSeconds", OrNull(Integer)),
        ("mostDevices", OrNull(Integer)), ("devices", OrNull(Integer)),
        ("sentBytes", Integer), ("receivedBytes", Integer), ("quotaBytes", OrNull(Integer)), ("resetDays", OrNull(Integer)),
    ];

    /// <summary>The response of a handler that returns a string.</summary>
    public static OpenApiSchema Message() => ObjectOf(("message", Text));

    /// <summary>An error response.</summary>
    public static OpenApiSchema Problem() => ObjectOf(("title", Text), ("status", Integer));

    /// <summary>The response at a path below <see cref="CommandRoutes.Prefix"/>; <c>null</c> when it has no schema.</summary>
    public static OpenApiSchema? Of(string path) => path switch
    {
        "users" => ArrayOf(ObjectOf(User)),
        "users/one" => ObjectOf([.. User, ("links", ArrayOf(Text)), ("qr", OrNull(ArrayOf(Text)))]),
        "users/add" or "users/renew" => ObjectOf(("links", ArrayOf(Text)), ("message", Text)),
        _ => null,
    };

    private static OpenApiSchema ObjectOf(params Field[] fields) =>
        new() { Type = JsonSchemaType.Object, Properties = fields.ToDictionary(one => one.Name, one => (IOpenApiSchema)one.Schema) };

    private static OpenApiSchema ArrayOf(OpenApiSchema items) => new() { Type = JsonSchemaType.Array, Items = items };

    private static OpenApiSchema OrNull(OpenApiSchema schema)
    {
        schema.Type |= JsonSchemaType.Null;
        return schema;
    }
}
