using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>
/// What the subscription URLs of a replaced panel answer, unlike the fleet's own. An app that gets a profile in place of links ignores its
/// user's routing rules, so these URLs keep their format until the operator decides otherwise.
/// </summary>
/// <param name="Formats">The name of the format, by the name of the app.</param>
/// <param name="Headers">The panel's further headers, by their names in lower case.</param>
/// <param name="Paths">The name of the format, by the directory before the token.</param>
/// <param name="KeepsEntries">Whether apps get each of the panel's entries by its title.</param>
internal sealed record PanelUrls(
    Dictionary<string, string> Formats,
    Dictionary<string, string> Headers,
    Dictionary<string, string> Paths,
    bool KeepsEntries
)
{
    /// <summary>The key in the config's options.</summary>
    public const string Key = "panelUrls";

    public const string FailoverKey = "failover";
    public const string FormatsKey = "formats";
    public const string HeadersKey = "headers";
    public const string PathsKey = "paths";
    public const int MaxHeaders = 16;
    public const int MaxHeaderLength = 16_000;

    private static readonly ConditionalWeakTable<string, PanelUrls> Cache = [];

    // They describe the message or the account, or let a browser do more with the page.
    private static readonly string[] OwnHeaders =
    [
        .. "alt-svc cache-control connection content-encoding content-length content-security-policy content-type date etag".Split(' '),
        .. "expires keep-alive location pragma referrer-policy server set-cookie subscription-userinfo transfer-encoding vary".Split(' '),
    ];

    /// <summary>The names that <see cref="Formats"/> may have as values.</summary>
    public static IEnumerable<string> FormatNames =>
        Enum.GetValues<SubscriptionForm>().Where(form => form is not SubscriptionForm.Page).Select(NameOf);

    /// <summary>Those for a token; <c>null</c> if it is one of the fleet's own. An exit node may not know the user.</summary>
    public static PanelUrls? For(string token, FleetUser? user, FleetData fleet) =>
        user?.HasOwnToken(token) == true ? null : Cache.GetValue(fleet.Vpn.Text, Parse);

    /// <summary>The name of a format, as in a URL.</summary>
    public static string NameOf(SubscriptionForm form) => form is SubscriptionForm.SingBox ? "sing-box" : $"{form}".ToLowerInvariant();

    /// <summary>Whether only the fleet may set a header, whose name is in lower case.</summary>
    public static bool IsOwnHeader(string name) =>
        OwnHeaders.Contains(name) || name.StartsWith("access-control-", StringComparison.Ordinal);

    /// <summary>Whether the option may have a header.</summary>
    public static bool IsHeader(string name, string value) =>
        name.Length > 0
        && name.All(sign => char.IsAsciiLetterOrDigit(sign) || sign == '-')
        && !IsOwnHeader(name.ToLowerInvariant())
        && value.Length <= MaxHeaderLength
        && !value.AsSpan().ContainsAnyExceptInRange(' ', '~')
        && !value.Contains("${", StringComparison.Ordinal);

    /// <summary>The format that the panel served under a directory, or else the one that the URL names.</summary>
    public string FormAt(string directory, string named) => Paths.GetValueOrDefault(directory, named);

    private static PanelUrls Parse(string config)
    {
        JsonNode? options = config.Contains(Key, StringComparison.OrdinalIgnoreCase)
            ? FleetOptions.Find(OperatorDocument.Parse(config, "the VPN config").ToJson(), Key)
            : null;
        bool isKept = options is not null && $"{options[FailoverKey]}" != "true";
        return new(Read(isKept ? options![FormatsKey] : null), Read(options?[HeadersKey]), Read(options?[PathsKey]), isKept);

        static Dictionary<string, string> Read(JsonNode? fields) =>
            (fields as JsonObject ?? [])
                .Where(field => field.Value is not null)
                .ToDictionary(field => field.Key.ToLowerInvariant(), field => $"{field.Value}", StringComparer.OrdinalIgnoreCase);
    }
}
