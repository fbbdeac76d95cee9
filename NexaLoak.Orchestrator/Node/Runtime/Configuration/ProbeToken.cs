using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>What an agent inside a country needs, as one word: <c>nexaloak-probe1-</c> and JSON in Base64Url.</summary>
/// <param name="Name">The agent's name.</param>
/// <param name="Key">Its private key (PKCS#8).</param>
/// <param name="Domain">The service's domain.</param>
/// <param name="Port">TCP port of the VPN services.</param>
/// <param name="Page">Path of the page that only observers know.</param>
/// <param name="IsTls">Whether the services speak TLS.</param>
/// <param name="Servers">Some servers, as <c>address:port</c>: where they are needed most, the domain does not lead to them.</param>
/// <param name="Pin">SHA-256 of the domain's public key, for a certificate that no authority has signed; empty for none.</param>
/// <param name="Controls">The control targets, as <c>address:port</c>; <c>null</c> in older tokens.</param>
/// <param name="Names">All names of the fleet; <c>null</c> in older tokens.</param>
internal sealed partial record ProbeToken(
    string Name, byte[] Key, string Domain, int Port, string Page, bool IsTls, IReadOnlyList<string> Servers, byte[] Pin,
    IReadOnlyList<string>? Controls = null, IReadOnlyList<string>? Names = null)
{
    private const string Prefix = "nexaloak-probe1-";

    /// <summary>Reads a token as people copy it: with line breaks and spaces in it, or quotes around it.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out ProbeToken? token)
    {
        token = null;
        string word = string.Concat(text.Where(sign => !char.IsWhiteSpace(sign) && sign is not ('"' or '\'' or '`')));
        if (!word.StartsWith(Prefix, StringComparison.Ordinal) || !Base64Url.IsValid(word.AsSpan(Prefix.Length)))
        {
            return false;
        }

        try
        {
            token = JsonSerializer.Deserialize(Base64Url.DecodeFromChars(word.AsSpan(Prefix.Length)), TokenJson.Default.ProbeToken);
            return token is { Name.Length: > 0, Key.Length: > 0, Domain.Length: > 0, Page.Length: > 0, Pin: not null, Servers: not null }
                && token.Port is >= 0 and <= ushort.MaxValue
                && (token.Names ?? []).Append(token.Domain).All(name => Uri.CheckHostName(name) is not UriHostNameType.Unknown)
                && token.Servers.Concat(token.Controls ?? []).All(server => IPEndPoint.TryParse(server, out _));
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>The key that the agent signs with.</summary>
    /// <exception cref="OperatorException">It is damaged.</exception>
    public ECDsa OpenKey()
    {
        var key = ECDsa.Create();
        try
        {
            key.ImportPkcs8PrivateKey(Key, out _);
            return key;
        }
        catch (Exception error) when (error is CryptographicException or PlatformNotSupportedException)
        {
            key.Dispose();
            throw new OperatorException("The key in the probe token is damaged. Copy the token again.", error);
        }
    }

    /// <summary>The word to copy.</summary>
    public override string ToString() => Prefix + Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(this, TokenJson.Default.ProbeToken));

    [JsonSerializable(typeof(ProbeToken))]
    private sealed partial class TokenJson : JsonSerializerContext;
}
