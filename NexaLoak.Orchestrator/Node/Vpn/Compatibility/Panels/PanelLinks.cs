using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>Derives the links that a panel gave to its users from its inbounds. Not thread-safe.</summary>
internal sealed class PanelLinks
{
    private readonly Dictionary<string, ClientServer> _byTag = [];
    private readonly Dictionary<PanelInbound, string> _texts = [];

    /// <param name="inbounds">The panel's inbounds, as in an engine's config. If one is malformed, the links stay unknown.</param>
    public PanelLinks(IEnumerable<JsonObject> inbounds)
    {
        try
        {
            JsonNode[] all = [.. inbounds.Take(UserImports.MaxLinks).Select(inbound => inbound.DeepClone())];
            var root = new JsonObject(OperatorDocument.Keys) { ["inbounds"] = new JsonArray(all) };
            InboundAliases.Resolve(root);
            root.Inbounds.ToList().ForEach(Add);
            Inbounds = [.. root.Inbounds];
        }
        catch (Exception error) when (IsMalformed(error))
        {
            _byTag.Clear();
        }
    }

    /// <summary>The inbounds; none if the file does not have them.</summary>
    public IReadOnlyList<Inbound> Inbounds { get; } = [];

    /// <summary>Whether an error comes from reading settings of an unexpected form.</summary>
    public static bool IsMalformed(Exception error) =>
        error is JsonException or FormatException or ArgumentException or InvalidOperationException or InvalidDataException;

    /// <summary>Reads a part of an engine's config; an empty object for an empty text.</summary>
    public static JsonObject ParseObject(string text) =>
        JsonNode.Parse(HashComments.Blank(text.Trim().NullIfEmpty() ?? "{}"), OperatorDocument.Keys, OperatorDocument.Syntax)?.AsObject()
        ?? [];

    /// <summary>The links of a database. Marzban has its inbounds in a file of their own.</summary>
    public static PanelLinks In(PanelDatabase database, IEnumerable<string> configs) =>
        new(
            PanelSearch.PanelOf(database) switch
            {
                PanelSearch.Xui => database.Rows("inbounds").Select(row => XuiInbounds.Read(row, database)),
                PanelSearch.Remnawave => database.Rows("config_profile_inbounds").Select(row => ParseObject(row.Exact("raw_inbound"))),
                _ when database.Has("core_configs") => InboundsOf(
                    database.Rows("core_configs").Select(core => PasarGuardAccess.ConfigOf(core, database).GetRawText())
                ),
                _ => InboundsOf(configs),
            }
        );

    /// <summary>A link as the fleet stores it; empty for none.</summary>
    public static string WithoutUser(ClientServer? link) =>
        link is not null && ClientLinks.Of(link with { Id = "0", Title = "" }) is { Length: <= UserImports.MaxLinkLength } text ? text : "";

    /// <summary>The client of a VPN config's inbound that stands for the users of a group, or for all.</summary>
    public static JsonObject SeatFor(Inbound inbound, string group = "")
    {
        string protocol = inbound.Protocol;
        string cipher = inbound.Settings.Text("method") ?? "";
        bool hasCipher = protocol == "shadowsocks" && !Shadowsocks2022.IsCipher(cipher);
        var seat = new JsonObject { [UserSeat.KeyOf(protocol)] = group.Length == 0 ? "${user}" : $"${{user:{group}}}" };
        return seat.With("method", hasCipher ? ShadowsocksCiphers.NameOf(cipher) ?? "chacha20-ietf-poly1305" : "");
    }

    /// <summary>A user's link for an inbound, as <see cref="OldLinkCheck"/> reads it; <c>null</c> if it is unknown.</summary>
    public ClientServer? Of(PanelInbound access) =>
        _byTag
            .GetValueOrDefault(access is { Is2022: true, HasOneKey: true } ? "" : access.Tag)
            ?.With(new LinkSettings(PanelInbound.ToFlow(access.Flow ?? "") ?? "", ShadowsocksCiphers.NameOf(access.Cipher) ?? ""));

    /// <summary>Sets the links of a panel's user, unless the file has listed them.</summary>
    public PanelUser AddTo(PanelUser user)
    {
        if (user is { IsExported: false, Row: null, Links: [] })
        {
            IEnumerable<string> texts = user.Inbounds.Select(one => _texts.GetValueOrDefault(one) ?? (_texts[one] = WithoutUser(Of(one))));
            user.Links = [.. texts.Distinct().DefaultIfEmpty("")];
        }

        return user;
    }

    private static IEnumerable<JsonObject> InboundsOf(IEnumerable<string> configs) =>
        configs.SelectMany(config => ParseObject(config).Inbounds).Select(inbound => inbound.Json);

    private void Add(Inbound inbound)
    {
        var parser = new InboundParser(OldLinkCheck.AnyHost, OldLinkCheck.AnyHost, ServerEngine.LatestXray);
        if (parser.ForApp(inbound, SeatFor(inbound), id: "").Server is { } link && inbound.Tag is { Length: > 0 } tag)
        {
            // The panels draw a name and a short ID for each link.
            _byTag[tag] = inbound.Reality?.List("shortIds") is { } ids
                ? link with
                {
                    ServerName = string.Join(',', link.AcceptedNames),
                    ShortId = string.Join(',', ids),
                }
                : link;
        }
    }
}
