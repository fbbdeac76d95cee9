namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>The Shadowsocks ciphers with which Xray serves many users on one port, each with a UUID as the password.</summary>
internal static class ShadowsocksCiphers
{
    /// <summary>The name that all apps know; <c>null</c> for any other cipher.</summary>
    public static string? NameOf(string? method) =>
        method?.ToLowerInvariant() switch
        {
            "aes-128-gcm" or "aead_aes_128_gcm" => "aes-128-gcm",
            "aes-256-gcm" or "aead_aes_256_gcm" => "aes-256-gcm",
            "chacha20-ietf-poly1305" or "chacha20-poly1305" or "aead_chacha20_poly1305" => "chacha20-ietf-poly1305",
            "xchacha20-ietf-poly1305" or "xchacha20-poly1305" or "aead_xchacha20_poly1305" => "xchacha20-ietf-poly1305",
            _ => null,
        };
}
