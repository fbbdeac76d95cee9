using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>
/// The only reader of an inbound, with one answer for all spellings that the engines accept. It reads the JSON at each call, so unknown
/// keys survive and changes show at once. A part that the JSON lacks is empty, and writing to that has no effect.
/// </summary>
internal sealed partial record Inbound(JsonObject Json)
{
    /// <summary>Marks a reserve in an engine's config, which has no <c>nexaloak</c> options. Engines ignore it.</summary>
    public const string ReserveMark = "nexaloakReserve";

    private const int MaxNameLength = 64;

    public string Tag => Json.Text("tag") ?? "";

    /// <summary>Its name in messages, check results and path IDs.</summary>
    public string Name =>
        FleetRules.ToText(
            Tag.Length > 0 && !Tag.StartsWith(DocumentRules.OwnTags, StringComparison.Ordinal) ? Tag : $"{Protocol}:{PortOrSocket}",
            MaxNameLength
        );

    /// <summary>In lower case.</summary>
    public string Protocol => Json.Keyword("protocol");

    public bool IsTunnel => Protocol is "dokodemo-door" or "tunnel";

    public JsonObject Settings => Json.Section("settings");

    public JsonObject Stream => Json.Section("streamSettings");

    public Transport Transport => Transport.Named(Stream.Text("method") ?? Stream.Text("network"));

    /// <summary>V2Ray has defaults for them at the top level.</summary>
    public JsonObject TransportSettings => Transport.SettingsIn(Stream) ?? Transport.SettingsIn(Root.Section("transport")) ?? [];

    /// <summary>The header that disguises TCP, mKCP or QUIC; empty for none.</summary>
    public string HeaderType => TransportSettings.Section("header").Keyword("type") is var type and not "none" ? type : "";

    public bool IsPlainTcp => Transport.Name == "tcp" && HeaderType.Length == 0;

    /// <summary><c>none</c>, <c>tls</c>, <c>reality</c>, or whatever else it names.</summary>
    public string Security => Stream.Keyword("security").NullIfEmpty() ?? "none";

    public JsonObject SecuritySettings => Stream.Section($"{Security}Settings");

    public bool IsTls => Security == "tls";

    /// <summary>Its REALITY settings; <c>null</c> without REALITY.</summary>
    public JsonObject? Reality => Security == "reality" ? Stream["realitySettings"] as JsonObject : null;

    public bool CanCarryVision => IsPlainTcp && Security is "tls" or "reality";

    public bool AllowsVision => Protocol == "vless" && CanCarryVision;

    /// <summary>The clients that stand for the fleet's users.</summary>
    public IEnumerable<JsonObject> Seats => Settings.Objects("clients").Where(client => UserSeat.GroupOf(client) is not null);

    /// <summary>Whether apps are to use it only when the others fail.</summary>
    public bool IsReserve => Json.ContainsKey(ReserveMark) || ClientPath.Of(this).All(path => path.IsReserve);

    private JsonObject Root => Json.Root.AsObject();

    /// <summary>A part of <see cref="Stream"/> to write to, which is added if it is missing.</summary>
    public JsonObject EditStream(string key) => Json.Part("streamSettings").Part(key);

    public override string ToString() => Name;
}
