using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace NexaLoak.Orchestrator.Providers;

/// <summary>
/// Reads a provider's JSON into source-generated types, and refuses what the serializer would fill in with nulls and zeros.
/// A constructor parameter is required unless it is nullable or has a default; lists and dictionaries contain no <c>null</c>.
/// A <see cref="JsonElement"/> accepts anything.
/// </summary>
internal static class ProviderJson
{
    /// <summary>Reads a response body.</summary>
    /// <exception cref="JsonException">It is not JSON, or does not have the shape of <typeparamref name="T"/>.</exception>
    public static T Read<T>(ReadOnlySpan<byte> body, JsonTypeInfo<T> type) => Read(JsonElement.Parse(body), type);

    /// <summary>Reads a part of a response.</summary>
    /// <exception cref="JsonException">It does not have the shape of <typeparamref name="T"/>.</exception>
    public static T Read<T>(JsonElement json, JsonTypeInfo<T> type)
    {
        if (json.ValueKind is JsonValueKind.Undefined)
        {
            throw Missing("$");
        }

        T value = json.Deserialize(type)!;
        Check(json, type, "$");
        return value;
    }

    // The serializer has already checked the type of every value that is present.
    private static void Check(JsonElement json, JsonTypeInfo type, string path)
    {
        if (json.ValueKind is JsonValueKind.Null)
        {
            throw Missing(path);
        }

        switch (type.Kind)
        {
            case JsonTypeInfoKind.Object:
                CheckProperties(json, type, path);
                break;
            case JsonTypeInfoKind.Enumerable:
                foreach (JsonElement item in json.EnumerateArray())
                {
                    Check(item, type.Options.GetTypeInfo(type.ElementType!), $"{path}[*]");
                }

                break;
            case JsonTypeInfoKind.Dictionary:
                foreach (JsonProperty entry in json.EnumerateObject())
                {
                    Check(entry.Value, type.Options.GetTypeInfo(type.ElementType!), $"{path}.*");
                }

                break;
        }
    }

    private static void CheckProperties(JsonElement json, JsonTypeInfo type, string path)
    {
        foreach (JsonPropertyInfo property in type.Properties.Where(property => property.PropertyType != typeof(JsonElement)))
        {
            if (!json.TryGetProperty(property.Name, out JsonElement value))
            {
                if (property.AssociatedParameter is { IsMemberInitializer: false, IsNullable: false, HasDefaultValue: false })
                {
                    throw Missing($"{path}.{property.Name}");
                }
            }
            else if (value.ValueKind is not JsonValueKind.Null || !property.IsGetNullable)
            {
                Check(value, type.Options.GetTypeInfo(property.PropertyType), $"{path}.{property.Name}");
            }
        }
    }

    private static JsonException Missing(string path) =>
        new($"{path} is missing or null.", path, lineNumber: null, bytePositionInLine: null);
}
