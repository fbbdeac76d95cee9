using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>Collects a user's credentials, and keeps the first one of each protocol.</summary>
internal sealed class PanelCredentials
{
    private const int UuidBytes = 16;
    private const int MaxCustomIdBytes = 30;

    private readonly Dictionary<string, string> _kept = [];
    private readonly List<string> _lost = [];

    /// <summary>The protocols whose credential is kept.</summary>
    public IEnumerable<string> Protocols => _kept.Keys;

    /// <summary>Adds the credential for a protocol, whose name is in lower case. Unsupported protocols are left out.</summary>
    public void Add(string protocol, string credential)
    {
        if (new PanelInbound(protocol).IsSupported && credential.Length > 0)
        {
            string value =
                protocol is "vless" or "vmess" ? ToUuid(credential)
                : !ProtocolCredentials.IsListed(protocol) || FleetRules.IsText(credential) ? credential
                : throw new FormatException($"the {protocol} password is malformed");
            if (!_kept.TryAdd(protocol, value) && _kept[protocol] != value)
            {
                _lost.Add($"a second {protocol} credential");
            }
        }
    }

    /// <summary>Writes the credentials to the user's record.</summary>
    public void ApplyTo(PanelUser user)
    {
        _lost.ForEach(loss => user.Lose(true, loss));
        UserRecord record = user.Record;
        string first = ProtocolCredentials.Protocols.Prepend("vless").Select(_kept.GetValueOrDefault).OfType<string>().FirstOrDefault()
            ?? throw new FormatException("there is no VLESS, VMess, Trojan, Shadowsocks or Hysteria2 credential");

        // A user with only a password gets the same UUID in every import.
        record.Id = Guid.TryParse(first, out Guid id) ? id.ToString() : NameBasedUuid($"{record.Name}\n{first}");
        ProtocolCredentials own = ProtocolCredentials.None;
        foreach (string protocol in ProtocolCredentials.Protocols)
        {
            own = _kept.TryGetValue(protocol, out string? value) && value != own.For(protocol, record.Id) ? own.With(protocol, value) : own;
        }

        own.WriteTo(record);
    }

    // Xray accepts a short text as an ID, and maps it to a version 5 UUID.
    private static string ToUuid(string text) =>
        Guid.TryParse(text, out Guid id) ? id.ToString()
        : Encoding.UTF8.GetByteCount(text) <= MaxCustomIdBytes ? NameBasedUuid(text)
        : throw new FormatException("the VLESS or VMess ID is not a UUID");

    private static string NameBasedUuid(string name)
    {
#pragma warning disable CA5350 // RFC 9562 prescribes SHA-1.
        byte[] hash = SHA1.HashData([.. new byte[UuidBytes], .. Encoding.UTF8.GetBytes(name)]);
#pragma warning restore CA5350
        (hash[6], hash[8]) = ((byte)((hash[6] & 0x0F) | 0x50), (byte)((hash[8] & 0x3F) | 0x80));
        return new Guid(hash.AsSpan(0, UuidBytes), bigEndian: true).ToString();
    }
}
