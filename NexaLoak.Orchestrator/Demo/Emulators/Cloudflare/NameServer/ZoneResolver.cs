using System.Collections.Immutable;

namespace NexaLoak.Orchestrator.Demo.Emulators.Cloudflare.NameServer;

/// <summary>Answers questions from the zone's records.</summary>
internal sealed class ZoneResolver(EmulatedZone zone)
{
    private const uint AutomaticTtl = 300;
    private const uint NameServerTtl = 86400;
    private const uint NegativeTtl = 1800;
    private const uint RefusalTtl = 3789;
    private const int MaxAliases = 8;

    /// <summary>What stands for the address of Cloudflare's edge in answers about proxied records.</summary>
    private const string EdgeAddress = "192.0.2.1";

    /// <summary>Answers a query.</summary>
    public DnsAnswer Resolve(DnsQuery query)
    {
        if (query.Problem != DnsResponseCode.NoError)
        {
            return new DnsAnswer { Code = query.Problem };
        }

        if (query.Class != DnsQuery.InternetClass || !IsInZone(query.Name))
        {
            return new DnsAnswer { Code = DnsResponseCode.Refused };
        }

        ImmutableArray<EmulatedRecord> records = zone.Records;
        bool exists = Exists(query.Name, records) || Named(query.Name, records).Length > 0;
        List<DnsAnswerRecord> answers = query.Type != DnsType.Any ? Answers(query, records)
            : exists ? [new DnsAnswerRecord(query.Name, DnsType.HINFO, RefusalTtl, DnsData.RefusalOfAny())]
            : [];
        return new DnsAnswer
        {
            Code = exists ? DnsResponseCode.NoError : DnsResponseCode.NameError,
            IsAuthoritative = true,
            Answers = answers,
            Authority = answers.Count > 0 ? [] : [StartOfAuthority()],
        };
    }

    /// <summary>Whether a name belongs to the zone.</summary>
    public bool IsInZone(string name) => name == zone.Name || name.EndsWith($".{zone.Name}", StringComparison.Ordinal);

    /// <summary>Whether the name or one below it has a record.</summary>
    private bool Exists(string name, ImmutableArray<EmulatedRecord> records)
        => name == zone.Name || records.Any(record => record.Name == name || record.Name.EndsWith($".{name}", StringComparison.Ordinal));

    /// <summary>
    /// The records of a name. One that does not exist has those of the wildcard right below its closest ancestor that does (RFC 4592, section 3.3.1).
    /// </summary>
    private EmulatedRecord[] Named(string name, ImmutableArray<EmulatedRecord> records)
    {
        if (!IsInZone(name) || Exists(name, records))
        {
            return [.. records.Where(record => record.Name == name)];
        }

        string ancestor = name;
        do
        {
            ancestor = ancestor[(ancestor.IndexOf('.', StringComparison.Ordinal) + 1)..];
        }
        while (!Exists(ancestor, records));
        return [.. records.Where(record => record.Name == $"*.{ancestor}").Select(record => record with { Name = name })];
    }

    private List<DnsAnswerRecord> Answers(DnsQuery query, ImmutableArray<EmulatedRecord> records)
    {
        List<DnsAnswerRecord> answers = [];
        string name = query.Name;
        if (name == zone.Name)
        {
            AddApex(answers, query.Type);
        }

        for (int aliases = 0; aliases <= MaxAliases; aliases++)
        {
            EmulatedRecord[] named = Named(name, records);
            answers.AddRange(named.Where(record => Matches(record, query.Type)).Select(ToAnswer));
            EmulatedRecord? alias = Array.Find(named, static record => record is { Type: "CNAME", Proxied: false });
            if (alias is null || Matches(alias, query.Type))
            {
                break;
            }

            answers.Add(ToAnswer(alias));
            name = alias.Content;
        }

        return answers;
    }

    private void AddApex(List<DnsAnswerRecord> answers, DnsType asked)
    {
        if (asked == DnsType.SOA)
        {
            answers.Add(StartOfAuthority());
        }

        if (asked == DnsType.NS)
        {
            answers.AddRange(EmulatedZone.NameServers.Select(server =>
                new DnsAnswerRecord(zone.Name, DnsType.NS, NameServerTtl, DnsData.Name(server))));
        }
    }

    private static bool Matches(EmulatedRecord record, DnsType asked) => TypeOf(record) == asked;

    /// <summary>A proxied name has just the addresses of the edge, whatever stands behind it.</summary>
    private static DnsType TypeOf(EmulatedRecord record) => record.Proxied ? DnsType.A : Enum.Parse<DnsType>(record.Type);

    private static DnsAnswerRecord ToAnswer(EmulatedRecord record)
    {
        EmulatedRecord visible = record.Proxied ? record with { Type = "A", Content = EdgeAddress } : record;
        return new DnsAnswerRecord(record.Name, TypeOf(record), record.Ttl == 1 ? AutomaticTtl : (uint)record.Ttl, DnsData.Of(visible));
    }

    private DnsAnswerRecord StartOfAuthority()
        => new(
            zone.Name,
            DnsType.SOA,
            NegativeTtl,
            DnsData.StartOfAuthority(EmulatedZone.NameServers[0], "dns.cloudflare.com", zone.Serial, NegativeTtl));
}
