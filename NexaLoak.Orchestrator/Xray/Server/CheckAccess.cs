using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>
/// Adds to a configuration what the server needs to check its own engine. The check user takes the same routes as any user, and nothing
/// here leads to an address.
/// </summary>
internal static class CheckAccess
{
    /// <summary>The engine itself answers a request for this name with status 403, which proves that authentication works.</summary>
    public const string EchoHost = "check.nexaloak.invalid";

    // An inbound without users, which shows whether the engine's process answers.
    private const string LivenessTag = "nexaloak-liveness";
    private const string EchoTag = "nexaloak-echo";
    private const int UuidBytes = 16;

    private static readonly string[] CopiedKeys = ["flow", "level", "alterId", "method"];

    /// <summary>The name of the liveness inbound's abstract Unix socket, without the leading character.</summary>
    public static string LivenessSocket(string user) =>
        $"{LivenessTag}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(user)))[..UuidBytes]}";

    /// <summary>An inbound without users on an abstract Unix socket, which closes every connection that it accepts.</summary>
    public static JsonObject LivenessInbound(string socket) =>
        new()
        {
            ["tag"] = LivenessTag,
            ["listen"] = $"@{socket}",
            ["protocol"] = "vless",
            ["settings"] = new JsonObject { ["clients"] = new JsonArray(), ["decryption"] = "none" },
        };

    /// <summary>Changes a merged configuration in place.</summary>
    /// <param name="root">The configuration.</param>
    /// <param name="user">The check user's UUID; empty to change nothing.</param>
    public static void Add(JsonObject root, string user)
    {
        if (user.Length == 0)
        {
            return;
        }

        foreach (Inbound inbound in root.UserInbounds)
        {
            AddUser(inbound, user);
            if (inbound.IsReserve)
            {
                inbound.Json[Inbound.ReserveMark] = true;
            }
        }

        root.AddInbound(LivenessInbound(LivenessSocket(user)));
        root.Items("outbounds")
            .Add(
                (JsonNode)
                    new JsonObject
                    {
                        ["tag"] = EchoTag,
                        ["protocol"] = "blackhole",
                        ["settings"] = new JsonObject { ["response"] = new JsonObject { ["type"] = "http" } },
                    }
            );
        root.Part("routing")
            .Items("rules")
            .Insert(
                0,
                new JsonObject
                {
                    ["type"] = "field",
                    ["domain"] = new JsonArray($"full:{EchoHost}"),
                    ["outboundTag"] = EchoTag,
                }
            );
    }

    /// <summary>The check user's entry in an inbound; <c>null</c> if it has none.</summary>
    public static JsonObject? Find(Inbound inbound, string user) =>
        CredentialKey(inbound) is { } key
            ? inbound.Settings.Objects(ListKey(inbound.Settings)).FirstOrDefault(client => client.Text(key) == CredentialOf(user, inbound))
            : null;

    // The entry has no email, so the engines neither count its traffic nor name it in the access log.
    private static void AddUser(Inbound inbound, string user)
    {
        if (CredentialKey(inbound) is not { } key || inbound.Json["settings"] is not JsonObject settings)
        {
            return;
        }

        JsonArray clients = settings.Items(ListKey(settings));
        JsonObject? model = (settings["nexaloakUsers"] as JsonArray ?? clients).OfType<JsonObject>().FirstOrDefault();
        var entry = new JsonObject { [key] = CredentialOf(user, inbound) };
        foreach (string copied in CopiedKeys.Where(name => model?[name] is not null))
        {
            entry[copied] = model![copied]!.DeepClone();
        }

        clients.Add((JsonNode)entry);
    }

    private static string CredentialOf(string user, Inbound inbound) => Shadowsocks2022.KeyOf(user, Shadowsocks2022.CipherOf(inbound));

    private static string? CredentialKey(Inbound inbound) =>
        inbound.Protocol switch
        {
            "vless" or "vmess" => "id",
            "trojan" => "password",
            "shadowsocks" when inbound.Settings["nexaloakUsers"]?[0]?["method"] is not null => "password",

            // Without any client, Xray would admit anyone with the server key, and refuse to add a user.
            "shadowsocks" when Shadowsocks2022.CipherOf(inbound).Length > 0 && inbound.Settings["nexaloakUsers"] is not null => "password",

            // With any client, Xray ignores the one password in hysteriaSettings.
            "hysteria" when inbound.Settings["nexaloakUsers"] is not null => "auth",
            _ => null,
        };

    // Xray also accepts "users", but ignores it when there are "clients".
    private static string ListKey(JsonObject settings) =>
        settings["clients"] is null && settings["users"] is not null ? "users" : "clients";
}
