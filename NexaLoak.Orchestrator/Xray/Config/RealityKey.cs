using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>An X25519 key pair in Xray's notation.</summary>
internal sealed partial class RealityKey
{
    /// <param name="key">The private key's 32 bytes.</param>
    public RealityKey(byte[] key)
    {
        PrivateKey = Base64Url.EncodeToString(key);
        PublicKey = ClientServer.PublicKeyOf(PrivateKey);
        Fingerprint = FingerprintOf(PublicKey);
    }

    /// <summary>What the engine's config holds.</summary>
    public string PrivateKey { get; }

    /// <summary>What links hold.</summary>
    public string PublicKey { get; }

    /// <summary>Identifies the key. The public key is not used for that, because it lets anybody detect the servers.</summary>
    public string Fingerprint { get; }

    /// <summary>The <see cref="Fingerprint"/> of the pair with this public key.</summary>
    public static string FingerprintOf(string publicKey) =>
        Convert.ToHexStringLower(SHA256.HashData(Base64Url.DecodeFromChars(publicKey)))[..RealityKeys.FingerprintLength];

    /// <summary>Reads a private key by itself, or from the output of <c>xray x25519</c>; <c>null</c> if the text is neither.</summary>
    public static RealityKey? Parse(string text) =>
        Notation().Match(text.Trim()) is { Success: true } match
            ? new RealityKey(Convert.FromBase64String($"{match.Groups["key"].Value.Replace('-', '+').Replace('_', '/')}="))
            : null;

    /// <summary>The valid keys of an engine config's inbounds, in their order.</summary>
    public static IEnumerable<RealityKey> In(JsonObject root) =>
        root.Inbounds.Select(inbound => Parse(inbound.Reality?.Text("privateKey") ?? "")).OfType<RealityKey>();

    [GeneratedRegex(@"\A(?:(?<key>[A-Za-z0-9_+/-]{43})=?\z|Private ?[Kk]ey: *(?<key>[A-Za-z0-9_+/-]{43})=?(?:\s|\z))")]
    private static partial Regex Notation();
}
