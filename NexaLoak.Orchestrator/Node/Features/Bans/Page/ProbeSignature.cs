using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Bans;

namespace NexaLoak.Orchestrator.Features.Bans.Page;

/// <summary>
/// The Authorization header with which a probe agent requests the server list: <c>Probe NAME UNIX-SECONDS SIGNATURE</c>.
/// The signature covers the server's address, so a compromised exit node cannot replay it to a voter, which knows more servers.
/// </summary>
internal static class ProbeSignature
{
    private const string Scheme = "Probe";
    private const long MaxClockSkewSeconds = 3_600;

    /// <summary>Signs a request to the server at <paramref name="address"/>.</summary>
    public static string Create(string probe, ECDsa key, string address, long unixSeconds)
    {
        byte[] signature = key.SignData(Payload(address, unixSeconds).Span, HashAlgorithmName.SHA256);
        return string.Create(CultureInfo.InvariantCulture, $"{Scheme} {probe} {unixSeconds} {Base64Url.EncodeToString(signature)}");
    }

    /// <summary>Whether a registered agent recently signed the header for the server at <paramref name="address"/>.</summary>
    public static bool IsValid(string header, FleetBans bans, string address, long nowUnixSeconds) =>
        header.Split(' ') is [Scheme, var name, var time, var signature]
        && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out long seconds)
        && Math.Abs(seconds - nowUnixSeconds) <= MaxClockSkewSeconds
        && Base64Url.IsValid(signature)
        && bans.Probes.GetValueOrDefault(name) is { } probe
        && probe.HasSigned(Payload(address, seconds), ByteString.CopyFrom(Base64Url.DecodeFromChars(signature)));

    // The same key signs reports. No protobuf message starts with a zero byte, so one signature cannot pass for the other.
    private static ByteString Payload(string address, long unixSeconds) =>
        ByteString.CopyFromUtf8(string.Create(CultureInfo.InvariantCulture, $"\0nexaloak server list 1 {address} {unixSeconds}"));
}
