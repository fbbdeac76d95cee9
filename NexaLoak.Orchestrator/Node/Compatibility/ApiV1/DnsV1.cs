using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Dns;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for DNS names. A name is the request's body.</summary>
internal static class DnsV1
{
    private const string NoRecords = "No record of others names a server of the fleet: there is nothing to adopt.";

    public static V1Route[] Routes =>
        [
            new V1Route<PageRequest, Page<DnsRecordResponse>>(DnsOperations.ListUnmanaged, "GET /dns/found", (page, _) =>
                Found(page.Items)
            ),
            new V1Route<EmptyRequest, DnsAdoptionResponse>(DnsOperations.Adopt, "POST /dns/adopt", (adoption, _) => Adopted(adoption))
            {
                DryRunText = (adoption, _) => Found(adoption.Records),
            },
            new V1Route<NameRequest, DnsNameResponse>(DnsOperations.SetCdnName, "POST /dns/cdn", (cdn, _) =>
                $"{cdn.Name} leads to all servers through Cloudflare from now on, and subscriptions name it for each inbound "
                + $"that Cloudflare can carry (WebSocket and its like, over TLS). 'nexaloak dns retire {cdn.Name}' ends that."
            )
            {
                BodyField = "name",
            },
            new V1Route<RetireDnsNameRequest, DnsNameResponse>(DnsOperations.Retire, "POST /dns/retire", (name, _) => Retired(name))
            {
                BodyField = "name",
                DryRunText = (name, _) => $"{name.Name} would no longer be served. Nothing was changed.",
            },
        ];

    private static string Found(IReadOnlyList<DnsRecordResponse> records) =>
        records.Count == 0
            ? NoRecords
            : $"{Count(records)} of others {(records.Count == 1 ? "names a server" : "name servers")} of the fleet:\n{Lines(records)}\n"
                + "Nothing was changed. Without --dry-run the fleet takes them over as they stand, with its own comment, its time to live "
                + "and no proxy.";

    private static string Adopted(DnsAdoptionResponse adoption) =>
        adoption switch
        {
            { Records: [] } => NoRecords,
            { Completed: true, Records: var records } =>
                $"{Count(records)} now {(records.Count == 1 ? "belongs" : "belong")} to the fleet:\n{Lines(records)}",
            _ => $"The leader is about to take over {Count(adoption.Records)}. 'nexaloak status' shows what is left, and why.",
        };

    private static string Retired(DnsNameResponse name) =>
        name.State switch
        {
            "forgotten" => $"The fleet has forgotten {name.Name}. Its records there are as they were: delete them by hand.",
            "retired" => $"The fleet's records at {name.Name} are deleted, and it is served no more.",
            _ => $"The leader is about to delete the fleet's records at {name.Name}. 'nexaloak status' shows what keeps it from that. "
                + "If the token can't reach the zone any more, run the command again with --leave-records.",
        };

    private static string Count(IReadOnlyList<DnsRecordResponse> records) => records.Count == 1 ? "1 record" : $"{records.Count} records";

    private static string Lines(IEnumerable<DnsRecordResponse> records) =>
        string.Join(
            '\n',
            records.Select(record =>
                $"  {record.Name} A {record.Address} ({record.Server ?? "no server"}{(record.Proxied ? ", proxied" : "")}"
                + (record.Comment is null ? ")" : $", comment \"{record.Comment}\" (gets lost))")
            )
        );
}
