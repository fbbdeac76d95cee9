using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>
/// Everything that the site's process needs. It is stored in the engine's config under a key that engines ignore, so it is rolled out,
/// rolled back and restored after a reboot together with that config.
/// </summary>
/// <param name="Options">The operator's settings.</param>
/// <param name="Domain">The service's domain.</param>
/// <param name="Certificate">The file with the main name's certificate and key; empty if the site serves no TLS itself.</param>
/// <param name="TlsSocket">The Unix socket for REALITY.</param>
/// <param name="HttpSocket">The Unix socket for fallbacks, whose TLS the engine has removed.</param>
/// <param name="GateSocket">The Unix socket on which the node serves subscriptions.</param>
/// <param name="PageSocket">The Unix socket on which the node serves the probe page.</param>
/// <param name="Page">The probe page's path without the slash; empty for none.</param>
internal sealed partial record SiteSettings(
    SiteOptions Options,
    string Domain,
    string Certificate,
    string TlsSocket,
    string HttpSocket,
    string GateSocket,
    string PageSocket,
    string Page
)
{
    private const string Key = "nexaloakSite";

    /// <summary>The certificate files of the other names, in the order of preference; <c>null</c> for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? OtherCertificates { get; init; }

    /// <summary>The third party that gets REALITY's other visitors; <c>null</c> if the site answers all of them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SharedPort? Shared { get; init; }

    /// <summary>The directory of the admin site's settings; <c>null</c> for that of the certificate.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RuntimeDirectory { get; init; }

    /// <summary>Those in an engine's config; <c>null</c> if it has no site.</summary>
    /// <exception cref="JsonException">The config is damaged.</exception>
    public static SiteSettings? In(string configuration) =>
        configuration.Contains(Key, StringComparison.Ordinal) && UserLists.Read(configuration)[Key] is { } node
            ? Parse(node.ToJsonString())
            : null;

    /// <summary>Reads what <see cref="ToJson"/> wrote.</summary>
    /// <exception cref="JsonException">It is something else.</exception>
    public static SiteSettings Parse(string json) =>
        JsonSerializer.Deserialize(json, SiteJson.Default.SiteSettings) ?? throw new JsonException("The site's settings are null.");

    /// <summary>The files of all certificates, that of the main name first.</summary>
    public string[] CertificateFiles() => Certificate.Length == 0 ? [] : [Certificate, .. OtherCertificates ?? []];

    /// <summary>Them as JSON.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, SiteJson.Default.SiteSettings);

    /// <summary>Stores them in an engine's config.</summary>
    public void AddTo(JsonObject root) => root[Key] = JsonNode.Parse(ToJson());

    [JsonSourceGenerationOptions(
        GenerationMode = JsonSourceGenerationMode.Metadata,
        PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
        RespectRequiredConstructorParameters = true
    )]
    [JsonSerializable(typeof(SiteSettings))]
    private sealed partial class SiteJson : JsonSerializerContext;
}
