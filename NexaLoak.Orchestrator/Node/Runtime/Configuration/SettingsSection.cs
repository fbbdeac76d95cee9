using System.Globalization;
using System.Net;
using System.Text.Json;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>
/// Reads the values of one JSON object. Every key that was not asked for by the end is an error, so that no typing mistake stays unseen.
/// </summary>
internal sealed class SettingsSection
{
    // To listen on all of a machine's addresses.
    private const string EveryAddress = "0.0.0.0";

    private readonly ConfigurationSource _source;
    private readonly JsonElement _element;
    private readonly HashSet<string> _known = new(StringComparer.Ordinal);

    public SettingsSection(ConfigurationSource source, JsonElement element, string path)
    {
        _source = source;
        _element = element;
        Path = path;
        if (element.ValueKind is not JsonValueKind.Object)
        {
            throw source.Error(path, $"an object is expected, not {Kind(element)}. Write {{ … }} here.");
        }
    }

    /// <summary>JSON path of the object.</summary>
    public string Path { get; }

    /// <summary>Whether there is such a key.</summary>
    public bool Has(string key) => _element.TryGetProperty(key, out _);

    /// <summary>Whether the value of a key is an array.</summary>
    public bool HasList(string key) => _element.TryGetProperty(key, out JsonElement value) && value.ValueKind is JsonValueKind.Array;

    /// <summary>The keys of the object at a key; <c>null</c> when the value is missing or no object.</summary>
    public IReadOnlyList<string>? KeysOf(string key) =>
        Find(key) is { ValueKind: JsonValueKind.Object } value ? [.. value.EnumerateObject().Select(property => property.Name)] : null;

    /// <summary>Reads an object; an empty one when it is optional and not there.</summary>
    public SettingsSection Section(string key, bool optional = false)
        => Find(key) is { } value ? new(_source, value, At(key))
            : optional ? new(_source, JsonElement.Parse("{}"), At(key))
            : throw Missing(key);

    /// <summary>Reads an array of objects.</summary>
    public IReadOnlyList<SettingsSection> Sections(string key)
    {
        JsonElement value = Find(key) ?? throw Missing(key);
        return value.ValueKind is JsonValueKind.Array
            ? [.. value.EnumerateArray().Select((item, index) => new SettingsSection(_source, item, $"{At(key)}[{index}]"))]
            : throw Error(key, $"an array is expected, not {Kind(value)}. Write [ … ] here.");
    }

    /// <summary>Reads a string that is not empty.</summary>
    public string Text(string key, string? fallback = null)
    {
        if (Find(key) is not { } value)
        {
            return fallback ?? throw Missing(key);
        }

        return value.ValueKind is JsonValueKind.String && value.GetString() is { Length: > 0 } text
            ? text
            : throw Error(key, $"a string is expected, not {Kind(value)}. Put the value in quotes.");
    }

    /// <summary>Reads an array of strings that are not empty; an empty one when it is not there.</summary>
    public IReadOnlyList<string> Texts(string key) => Find(key) switch
    {
        null => [],
        { ValueKind: JsonValueKind.Array } items when items.EnumerateArray().All(item => item.ValueKind is JsonValueKind.String && item.GetString()!.Trim().Length > 0) =>
            [.. items.EnumerateArray().Select(item => item.GetString()!.Trim())],
        { } value => throw Error(key, $"a list of strings is expected, not {Kind(value)}. Write it as [\"…\", \"…\"]."),
    };

    /// <summary>Reads one string or an array of strings; an empty list when the key is not there.</summary>
    public IReadOnlyList<string> TextOrTexts(string key) =>
        Find(key) is { ValueKind: JsonValueKind.String } ? [Text(key).Trim()] : Texts(key);

    /// <summary>Reads the number of an account or a channel. Some have more digits than some programs keep, and stand in quotes therefore.</summary>
    public string Account(string key) => Find(key) is { } value ? Account(key, value) : throw Missing(key);

    /// <summary>Reads a list of such numbers; an empty one when it is not there.</summary>
    public IReadOnlyList<string> Accounts(string key) => Find(key) switch
    {
        null => [],
        { ValueKind: JsonValueKind.Array } items => [.. items.EnumerateArray().Select(item => Account(key, item))],
        { } value => throw Error(key, $"a list of numbers is expected, not {Kind(value)}. Write it as [ … ]."),
    };

    /// <summary>Reads a whole number within bounds.</summary>
    public int Number(string key, int least, int most, int? fallback = null)
    {
        if (Find(key) is not { } value)
        {
            return fallback ?? throw Missing(key);
        }

        return value.ValueKind is JsonValueKind.Number && value.TryGetInt32(out int number) && number >= least && number <= most
            ? number
            : throw Error(key, $"an integer from {least} to {most} is expected, not {Kind(value)}. Correct the value.");
    }

    /// <summary>Reads <c>true</c> or <c>false</c>.</summary>
    public bool Flag(string key, bool fallback) => Find(key) switch
    {
        null => fallback,
        { ValueKind: JsonValueKind.True } => true,
        { ValueKind: JsonValueKind.False } => false,
        { } value => throw Error(key, $"true or false is expected, not {Kind(value)}. Write one of them, without quotes."),
    };

    /// <summary>Reads a string or an array of strings that may hold a secret, so no error quotes the value.</summary>
    public IReadOnlyList<string> UnquotedTexts(string key)
    {
        JsonElement[] items = Find(key) switch
        {
            null => [],
            { ValueKind: JsonValueKind.Array } array => [.. array.EnumerateArray()],
            { } single => [single],
        };
        return Array.TrueForAll(items, item => item.ValueKind is JsonValueKind.String)
            ? Array.ConvertAll(items, item => item.GetString()!)
            : throw Error(key, "a string or a list of strings is expected. Write it as [\"…\", \"…\"].");
    }

    /// <summary>Reads a time in milliseconds.</summary>
    public TimeSpan Milliseconds(string key, int least, int most, TimeSpan? fallback = null)
        => TimeSpan.FromMilliseconds(Number(key, least, most, (int?)fallback?.TotalMilliseconds));

    /// <summary>Reads the dotted IPv4 address of a server.</summary>
    public IPAddress Address(string key)
    {
        string text = Text(key).Trim();
        return FleetRules.IsAddress(text)
            ? IPAddress.Parse(text)
            : throw Error(key, $"'{text}' is not an IPv4 address of a server. Use dotted form, such as 203.0.113.7.");
    }

    /// <summary>Reads the IPv6 address of a server; <c>null</c> when there is none.</summary>
    public IPAddress? Ipv6(string key) => Find(key) is null ? null
        : IPAddress.TryParse(Text(key).Trim(), out IPAddress? address) && FleetRules.IsIpv6(address.ToString()) ? address
        : throw Error(key, $"'{Text(key)}' is not an IPv6 address of a server. Write it as 2001:db8::7.");

    /// <summary>Reads the base address of an HTTP API, which ends with a slash.</summary>
    public Uri Address(string key, string fallback) =>
        Uri.TryCreate(Text(key, fallback).Trim().TrimEnd('/') + "/", UriKind.Absolute, out Uri? address) && (address.Scheme == Uri.UriSchemeHttp || address.Scheme == Uri.UriSchemeHttps)
            ? address
            : throw Error(key, $"'{Text(key)}' is not a valid API URL. Write it as {fallback}.");

    /// <summary>Reads a domain name as people write it.</summary>
    public string Domain(string key) => DomainName.TryParse(Text(key), out string domain)
        ? domain
        : throw Error(key, $"'{Text(key)}' is not a domain name. Write it in full, such as vpn.example.com.");

    /// <summary>Reads <c>ADDRESS:PORT</c>.</summary>
    public IPEndPoint EndPoint(string key, IPEndPoint? fallback = null)
    {
        if (Find(key) is null)
        {
            return fallback ?? throw Missing(key);
        }

        string[] parts = Text(key).Trim().Split(':');
        return parts.Length == 2 && (FleetRules.IsAddress(parts[0]) || parts[0] == EveryAddress)
            && ushort.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0
            ? new IPEndPoint(IPAddress.Parse(parts[0]), port)
            : throw Error(key, $"'{Text(key)}' is not an address with a port. Write it as 203.0.113.7:7400.");
    }

    /// <summary>Reads the path of a file that exists.</summary>
    public string ExistingFile(string key)
    {
        string path = PathOf(key);
        return File.Exists(path) ? path : throw Error(key, $"there is no file {path}. Copy it there, or correct the path.");
    }

    /// <summary>Reads a path; relative ones count from the configuration file's folder.</summary>
    public string PathOf(string key) => Text(key).Contains('\0', StringComparison.Ordinal)
        ? throw Error(key, "a path cannot contain a null character. Remove it.")
        : _source.Resolve(Text(key));

    /// <summary>Ends the reading: whatever was not asked for is refused.</summary>
    public void Close()
    {
        foreach (JsonProperty property in _element.EnumerateObject())
        {
            if (!_known.Contains(property.Name))
            {
                throw Error(property.Name, $"unknown key. The keys here are {string.Join(", ", _known.Order(StringComparer.Ordinal))}.");
            }
        }
    }

    /// <summary>An error at one key of this object.</summary>
    public OperatorException Error(string key, string causeAndRemedy) => _source.Error(At(key), causeAndRemedy);

    private string Account(string key, JsonElement value)
    {
        string text = (value.ValueKind is JsonValueKind.String ? value.GetString()! : value.GetRawText()).Trim();
        return long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number) && number != 0
            ? text
            : throw Error(key, $"'{text}' is not a numeric account or channel ID, such as 123456789.");
    }

    private static string Kind(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => "an object",
        JsonValueKind.Array => "an array",
        _ => value.GetRawText(),
    };

    private JsonElement? Find(string key)
    {
        _known.Add(key);
        return _element.TryGetProperty(key, out JsonElement value) ? value : null;
    }

    private OperatorException Missing(string key) => Error(key, "this key is missing. Add it.");

    private string At(string key) => $"{Path}.{key}";
}
