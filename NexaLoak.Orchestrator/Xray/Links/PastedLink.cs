using System.Buffers.Text;
using System.Text;
using System.Text.Json;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Finds the credentials in a connection link or a subscription URL.</summary>
internal static class PastedLink
{
    private const int MaxPathSegments = 8;

    /// <summary>The parts of the text that may be a credential or a token; the text itself if it is not a link.</summary>
    public static string[] Secrets(string text)
    {
        if (text.Split("://", 2) is not [var scheme, var rest])
        {
            return [text];
        }

        string body = rest.Split('?', '#')[0];
        IEnumerable<string> found = scheme.ToLowerInvariant() switch
        {
            "http" or "https" => body.Split('/').Skip(1).TakeLast(MaxPathSegments).Select(Uri.UnescapeDataString),
            "vmess" when FromBase64(body) is { } json => [VmessId(json)],
            "ss" => ShadowsocksPasswords(body),
            _ => [Uri.UnescapeDataString(UserInfo(body))],
        };
        return [.. found.Where(secret => secret.Length > 0)];
    }

    private static string UserInfo(string body) => body[..Math.Max(0, body.LastIndexOf('@'))];

    // METHOD:PASSWORD or METHOD:SERVER_KEY:USER_KEY. Base64 may cover that part, or the address too.
    private static string[] ShadowsocksPasswords(string body)
    {
        string info = FromBase64(body) is { } whole ? UserInfo(whole) : Uri.UnescapeDataString(UserInfo(body));
        string password = (FromBase64(info) ?? info).Split(':', 2)[^1];
        return [password, password.Split(':')[^1]];
    }

    /// <summary>Decodes either alphabet, with or without padding; <c>null</c> if the text is not Base64.</summary>
    public static string? FromBase64(string text) =>
        text.TrimEnd('=').Replace('+', '-').Replace('/', '_') is var urlSafe && Base64Url.IsValid(urlSafe)
            ? Encoding.UTF8.GetString(Base64Url.DecodeFromChars(urlSafe))
            : null;

    private static string VmessId(string json)
    {
        try
        {
            return JsonElement.Parse(json).TryGetProperty("id", out JsonElement id) ? id.ToString() : "";
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // A link that was cut off belongs to no user.
            return "";
        }
    }
}
