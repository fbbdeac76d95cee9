using System.Text;
using Google.Protobuf.Collections;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>A user's credential for each protocol that does not use the user's UUID. Immutable, and compared by content.</summary>
internal sealed class ProtocolCredentials : IEquatable<ProtocolCredentials>
{
    /// <summary>Stands for the ciphers of Shadowsocks 2022, which otherwise use the password for Shadowsocks.</summary>
    public const string Shadowsocks2022 = "shadowsocks-2022";

    // These have fields of their own in commands and snapshots.
    private const int Released = 3;

    // Every replica must know the same ones, so a further one needs a new fleet version.
    private static readonly string[] Known = ["vmess", "trojan", "shadowsocks", "hysteria", Shadowsocks2022];

    private readonly string[] _values;

    private ProtocolCredentials(string[] values) => _values = values;

    /// <summary>Those of a user who has only a UUID.</summary>
    public static ProtocolCredentials None { get; } = new(Array.ConvertAll(Known, _ => ""));

    /// <summary>The protocols that can have a credential of their own.</summary>
    public static IReadOnlyList<string> Protocols => Known;

    /// <summary>Those that are set, by protocol.</summary>
    public IEnumerable<KeyValuePair<string, string>> All => Known.Zip(_values, KeyValuePair.Create).Where(one => one.Value.Length > 0);

    /// <summary>Those that are set.</summary>
    public IEnumerable<string> Values => this == None ? [] : _values.Where(value => value.Length > 0);

    /// <summary>Only those that a fleet can store before <see cref="AreAllEnabled"/>.</summary>
    public ProtocolCredentials OfReleasedProtocols => Known.Skip(Released).Aggregate(this, (rest, protocol) => rest.With(protocol, ""));

    /// <summary>The credential for a protocol, whose name is in lower case; empty if it has none of its own.</summary>
    public string this[string protocol] => Array.IndexOf(Known, protocol) is >= 0 and var index ? _values[index] : "";

    public static bool operator ==(ProtocolCredentials? one, ProtocolCredentials? other) => one?.Equals(other) ?? other is null;

    public static bool operator !=(ProtocolCredentials? one, ProtocolCredentials? other) => !(one == other);

    /// <summary>Whether all servers know every protocol.</summary>
    public static bool AreAllEnabled(FleetData fleet) => FleetVersion.IsActive(fleet, 6);

    /// <summary>Those that belong to a record's UUID.</summary>
    public static ProtocolCredentials Of(UserRecord user) =>
        From(user.VmessId, user.TrojanPassword, user.ShadowsocksPassword).With(user.Credentials);

    /// <summary>Those that belonged to its previous UUID.</summary>
    public static ProtocolCredentials LastOf(UserRecord user) =>
        From(user.LastVmessId, user.LastTrojanPassword, user.LastShadowsocksPassword).With(user.LastCredentials);

    /// <summary>Whether a protocol's credential goes into the list of a command or a snapshot, and not into a field of its own.</summary>
    public static bool IsListed(string protocol) => Array.IndexOf(Known, protocol) >= Released;

    /// <summary>The same with one set, or removed by an empty text. An unknown protocol changes nothing.</summary>
    public ProtocolCredentials With(string protocol, string credential)
    {
        if (Array.IndexOf(Known, protocol) is not (>= 0 and var index) || _values[index] == credential)
        {
            return this;
        }

        string[] values = [.. _values];
        values[index] = credential;
        return Array.TrueForAll(values, value => value.Length == 0) ? None : new(values);
    }

    /// <summary>The same with those of a list. Earlier versions ignore the list, so a malformed item is left out and not refused.</summary>
    public ProtocolCredentials With(IReadOnlyCollection<CredentialRecord> listed) =>
        listed.Count == 0
            ? this
            : listed
                .Where(one => IsListed(one.Protocol) && FleetRules.IsText(one.Value))
                .Aggregate(this, (all, one) => all.With(one.Protocol, one.Value));

    /// <summary>What a user with these and a UUID sends for a protocol.</summary>
    public string For(string protocol, string id) =>
        this[protocol] is [_, ..] own ? own
        : protocol == Shadowsocks2022 ? For("shadowsocks", id)
        : id;

    /// <summary>A text that changes with the UUID and with any of them. Labels and import baselines have hashes of it.</summary>
    public string TextWith(string id)
    {
        var text = new StringBuilder(id);
        foreach (string value in _values.AsSpan(0, Math.Max(Released, Array.FindLastIndex(_values, value => value.Length > 0) + 1)))
        {
            text.Append('\n').Append(value);
        }

        return text.ToString();
    }

    /// <summary>Makes them those of a record's UUID, and returns the record.</summary>
    public UserRecord WriteTo(UserRecord user)
    {
        (user.VmessId, user.TrojanPassword, user.ShadowsocksPassword) = (_values[0], _values[1], _values[2]);
        WriteListed(user.Credentials);
        return user;
    }

    /// <summary>Makes them those of a record's previous UUID, and returns the record.</summary>
    public UserRecord WriteAsLastTo(UserRecord user)
    {
        (user.LastVmessId, user.LastTrojanPassword, user.LastShadowsocksPassword) = (_values[0], _values[1], _values[2]);
        WriteListed(user.LastCredentials);
        return user;
    }

    /// <inheritdoc/>
    public bool Equals(ProtocolCredentials? other) =>
        ReferenceEquals(this, other) || (other is not null && _values.AsSpan().SequenceEqual(other._values));

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as ProtocolCredentials);

    /// <inheritdoc/>
    public override int GetHashCode() => _values.Aggregate(0, HashCode.Combine);

    private static ProtocolCredentials From(string vmess, string trojan, string shadowsocks) =>
        (vmess, trojan, shadowsocks) is ("", "", "") ? None : new([vmess, trojan, shadowsocks, .. None._values.AsSpan(Released)]);

    private void WriteListed(RepeatedField<CredentialRecord> list)
    {
        list.Clear();
        for (int index = Released; index < Known.Length; index++)
        {
            if (_values[index].Length > 0)
            {
                list.Add(new CredentialRecord { Protocol = Known[index], Value = _values[index] });
            }
        }
    }
}
