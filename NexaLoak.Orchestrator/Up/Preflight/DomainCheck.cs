using System.Net;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>The domain's zone and records at Cloudflare, as the token sees them.</summary>
internal sealed record DomainCheck(string Domain, Zone Zone, IReadOnlyList<DnsRecord> Records)
{
    /// <summary>Finds the zone, lists the domain's records, and checks that the token may edit them. Changes nothing.</summary>
    /// <exception cref="OperatorException">Cloudflare refuses the token, or shows it no active zone.</exception>
    public static async Task<DomainCheck> ReadAsync(CloudflareOptions options, string domain, CancellationToken cancellationToken)
    {
        using var client = new CloudflareClient(options);
        string[] labels = domain.Split('.');
        for (int first = 0; first < labels.Length - 1; first++)
        {
            string name = string.Join('.', labels[first..]);
            IReadOnlyList<Zone> zones = Require(
                await client.Zones.GetAsync(new ZoneFilter { Name = name }, cancellationToken),
                $"find the zone of {domain}",
                string.Join('.', labels[Math.Max(first, labels.Length - 2)..])
            );
            if (zones.Where(zone => zone.Name == name).MaxBy(zone => zone.Status == "active") is not { } found)
            {
                continue;
            }

            if (found.FindProblem() is { } inactive)
            {
                throw new OperatorException(inactive.Describe());
            }

            IReadOnlyList<DnsRecord> records = Require(
                await client.Zones.DnsRecords.GetAsync(found.Id, new DnsRecordFilter { Name = domain }, cancellationToken),
                $"list the records of {domain}",
                name
            );
            return await CloudflareTokenCheck.FindEditFailureAsync(client, found.Id, name, cancellationToken) is { } failure
                ? throw Refusal(failure)
                : new DomainCheck(domain, found, [.. records.Where(record => record.Name == domain)]);
        }

        throw new OperatorException(
            $"The token in {client.TokenSource} sees no Cloudflare zone that contains {domain}. "
                + "Check --domain, and give the token Zone:Read and DNS:Edit for the zone."
        );

        T Require<T>(CloudflareResult<T> result, string task, string zone)
            where T : class =>
            result.Outcome == CloudflareOutcome.Ok
                ? result.Value
                : throw Refusal(CloudflareFailure.Of(result, task, zone, client.TokenSource));

        static OperatorException Refusal(DnsException failure)
        {
            string remedy = failure.Failure == DnsFailure.Transient ? " Check this machine's connection, and try again." : "";
            return new OperatorException(failure.Message + remedy, failure);
        }
    }

    /// <summary>The clusters that have published a record.</summary>
    public IEnumerable<string?> Clusters => Records.Select(OwnerOf);

    /// <summary>Whether a cluster has published a record.</summary>
    public bool HasRecordOf(string? cluster) => OwnersOf(cluster).Any();

    /// <summary>The servers whose addresses a cluster has published.</summary>
    public IEnumerable<string> ServersOf(string? cluster) => OwnersOf(cluster).Select(owner => owner.Node);

    /// <summary>The highest Raft term in a cluster's records; 0 for none.</summary>
    public ulong LastTermOf(string cluster) => OwnersOf(cluster).MaxBy(owner => owner.Term)?.Term ?? 0;

    /// <summary>The records that a person has made for some servers, and that the fleet can adopt.</summary>
    public IEnumerable<DnsRecord> RecordsOf(IEnumerable<IPAddress> servers) =>
        Records.Where(record =>
            OwnerOf(record) is null && record.Type is "A" or "AAAA" && servers.Contains(IPAddress.Parse(record.Content))
        );

    /// <summary>Refuses a name that leads somewhere else already.</summary>
    /// <param name="cluster">The cluster whose records are expected; <c>null</c> for none.</param>
    /// <param name="servers">The addresses of the fleet's servers.</param>
    /// <exception cref="OperatorException">The name is in use.</exception>
    public void RequireUnused(string? cluster, params IEnumerable<IPAddress> servers)
    {
        if (RecordsOf(servers).Any(record => record.Proxied == true))
        {
            throw new OperatorException(
                $"{Domain} is behind Cloudflare's proxy, which the fleet would turn off. Choose another --domain, or turn it off yourself."
            );
        }

        DnsRecord? foreign = Records
            .Except(RecordsOf(servers))
            .FirstOrDefault(record =>
                (record.Type is "A" or "AAAA" or "CNAME" || (record.Type == "NS" && Domain != Zone.Name))
                && (cluster is null || OwnerOf(record) != cluster)
            );
        if (foreign is null)
        {
            return;
        }

        const string DeleteRecords = "export and then delete the name's records at Cloudflare, which cuts off whoever uses them.";
        string found = $"{Domain} is in use: its {foreign.Type} record points to {foreign.Content}";
        throw new OperatorException(
            OwnerOf(foreign) is { } other
                ? $"{found}, and belongs to the fleet {other}. To extend that fleet, name its directory with --out, "
                    + "or add --recovery-file. If its servers are lost, rebuild it with --restore. If only its keys are lost, name one of "
                    + $"its servers to see how to keep its users. Otherwise choose another --domain, or {DeleteRecords}"
                : $"{found}. Choose another --domain, or {DeleteRecords}"
        );
    }

    private IEnumerable<RecordOwner> OwnersOf(string? cluster) =>
        Records
            .Select(record => RecordOwner.TryParse(record.Comment, out RecordOwner? owner) && owner.Cluster == cluster ? owner : null)
            .OfType<RecordOwner>();

    private static string? OwnerOf(DnsRecord record) => RecordOwner.TryParse(record.Comment, out RecordOwner? owner) ? owner.Cluster : null;
}
