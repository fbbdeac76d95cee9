using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Paths;

/// <summary>One rule of a censor's firewall: against a port, a name, a TLS fingerprint or a protocol.</summary>
internal sealed record BlockRule(int Port = 0, string Name = "", string Protocol = "", string Fingerprint = "")
{
    /// <summary>The rules that each stop all of these entries; none if there is no entry.</summary>
    /// <param name="entries">The entries.</param>
    /// <param name="names">The fleet's names. With several, a subscription has entries for each.</param>
    public static BlockRule[] SharedBy(IEnumerable<ClientServer> entries, IReadOnlyList<string> names) =>
        entries.Select(entry => Against(entry, names)).ToArray() is { Length: > 0 } rules
            ? [.. rules.Aggregate((shared, next) => shared.Intersect(next))]
            : [];

    /// <summary>The rules that each stop an entry.</summary>
    public static IEnumerable<BlockRule> Against(ClientServer entry, IReadOnlyList<string> names)
    {
        yield return new BlockRule(Port: entry.Port);

        string name = entry.Security == "none" ? entry.RequestHost : entry.ServerName;
        bool hasStandby = names.Contains(name) && names.Count(other => entry.Security == "tls" || entry.AcceptedNames.Contains(other)) > 1;
        if (name.Length > 0 && !hasStandby && entry.SalamanderPassword.Length == 0)
        {
            yield return new BlockRule(Name: name);
        }

        if (entry.HasFingerprint)
        {
            yield return new BlockRule(Fingerprint: entry.Fingerprint);
        }

        yield return new BlockRule(Protocol: entry.IsDatagram ? "UDP" : "TCP");
    }

    /// <summary>What the rule blocks.</summary>
    public Message ToMessage() =>
        Port > 0 ? Message.Of("port_rule", $"port {Port:port}")
        : Name.Length > 0 ? Message.Of("name_rule", $"the name {Name:name}")
        : Fingerprint.Length > 0 ? Message.Of("fingerprint_rule", $"the fingerprint {Fingerprint:name}")
        : Message.Of("protocol_rule", $"all {Protocol:protocol} traffic");
}
