using System.Text.Json;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>
/// What a voter's site needs for the admin URL. It has a file of its own, so that a change does not restart the site.
/// </summary>
/// <param name="Name">The admin name.</param>
/// <param name="SecretPath">The first segment of the URL's path.</param>
/// <param name="Pem">The name's certificate and key.</param>
/// <param name="Socket">The Unix socket of this voter's node.</param>
/// <param name="Peers">The IP addresses of the other voters.</param>
internal sealed partial record AdminSiteSettings(string Name, string SecretPath, string Pem, string Socket, string[] Peers)
{
    /// <summary>The file in a node's runtime directory.</summary>
    public static string FileIn(string runtimeDirectory) => Path.Combine(runtimeDirectory, "admin.json");

    /// <summary>Reads what <see cref="ToJson"/> wrote.</summary>
    public static AdminSiteSettings Parse(string json) => JsonSerializer.Deserialize(json, AdminJson.Default.AdminSiteSettings)!;

    /// <summary>The content of the file.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, AdminJson.Default.AdminSiteSettings);

    [JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
    [JsonSerializable(typeof(AdminSiteSettings))]
    private sealed partial class AdminJson : JsonSerializerContext;
}
