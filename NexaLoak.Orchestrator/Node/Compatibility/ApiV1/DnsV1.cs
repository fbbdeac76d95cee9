using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Vpn.Impact;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for DNS names. A name is the request's body.</summary>
internal static class DnsV1
{
    private const string NoRecords = "No unmanaged record points to a server of the fleet: there is nothing to adopt.";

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
                $"{cdn.Name} now points to the published servers through "
                + "Cloudflare's CDN. Subscriptions use it for each inbound that Cloudflare can proxy (WebSocket and similar "
                + $"transports, over TLS). To undo this, run 'nexaloak dns remove {cdn.Name}'.{Warnings(cdn)}"
            )
            {
                BodyField = "name",
            },
            new V1Route<RetireDnsNameRequest, DnsNameResponse>(DnsOperations.Retire, "POST /dns/retire", (name, _) =>
                Retired(name) + ImpactText.Describe(name.Impact)
            )
            {
                BodyField = "name",
                DryRunText = (name, _) => $"{name.Name} would no longer be served. Nothing was changed.{ImpactText.Describe(name.Impact)}",
            },
        ];

    private static string Found(IReadOnlyList<DnsRecordResponse> records) =>
        records.Count == 0
            ? NoRecords
            : $"{Count(records)} not managed by the fleet "
                + $"{(records.Count == 1 ? "points to one of its servers" : "point to its servers")}:\n{Lines(records)}\nNothing was "
                + "changed. Without --dry-run the fleet adopts them in place, sets its own comment and TTL, and turns the proxy off.";

    private static string Adopted(DnsAdoptionResponse adoption) =>
        adoption switch
        {
            { Records: [] } => NoRecords,
            { Completed: true, Records: var records } =>
                $"{Count(records)} now {(records.Count == 1 ? "belongs" : "belong")} to the fleet:\n{Lines(records)}",
            _ => $"The leader is about to adopt {Count(adoption.Records)}. 'nexaloak status' shows what is left, and why.",
        };

    private static string Retired(DnsNameResponse name) =>
        name.State switch
        {
            "forgotten" => $"The fleet no longer manages {name.Name}. Its records are unchanged: delete them manually.",
            "retired" => $"The fleet's records at {name.Name} are deleted, and the name is no longer served.",
            _ => $"The leader is about to delete the fleet's records at {name.Name}. 'nexaloak status' shows what prevents it. "
                + "If the token can't reach the zone any more, run the command again with --leave-records.",
        };

    private static string Warnings(DnsNameResponse name) => string.Concat((name.Warnings ?? []).Select(text => $"\nWarning: {text}"));

    private static string Count(IReadOnlyList<DnsRecordResponse> records) => records.Count == 1 ? "1 record" : $"{records.Count} records";

    private static string Lines(IEnumerable<DnsRecordResponse> records) =>
        string.Join(
            '\n',
            records.Select(record =>
                $"  {record.Name} A {record.Address} ({record.Server ?? "no server"}{(record.Proxied ? ", proxied" : "")}"
                + (record.Comment is null ? ")" : $", comment \"{record.Comment}\" (will be replaced))")
            )
        );
}
