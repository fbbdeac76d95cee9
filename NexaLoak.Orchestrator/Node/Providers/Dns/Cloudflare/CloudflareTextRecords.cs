using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

/// <summary>Text records at Cloudflare. Ours are told by their comment.</summary>
internal sealed class CloudflareTextRecords(CloudflareClient client, CloudflareSettings settings) : ITextRecords
{
    private const string Type = "TXT";
    private const int ShortestTtl = 60;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> ReadAsync(string name, CancellationToken cancellationToken) =>
        [.. (await ListAsync(name, cancellationToken)).Records.Select(record => record.Content.Trim('"'))];

    /// <inheritdoc/>
    public async Task SetAsync(string name, string purpose, IReadOnlyCollection<string> texts, CancellationToken cancellationToken)
    {
        string comment = $"nexaloak:{purpose}";
        (string id, IEnumerable<DnsRecord> known) = await ListAsync(name, cancellationToken);
        foreach (DnsRecord record in known.Where(record => record.Comment == comment))
        {
            CloudflareResult<ObjectId> deleted = await client.Zones.DnsRecords.DeleteAsync(id, record.Id, origin: null, cancellationToken);
            if (!deleted.HasError(CloudflareErrorCode.RecordDoesNotExist))
            {
                Require(deleted, $"delete a TXT record of {name}");
            }
        }

        foreach (string text in texts)
        {
            var record = new NewDnsRecord { Type = Type, Name = name, Content = $"\"{text}\"", Ttl = ShortestTtl, Comment = comment };
            Require(await client.Zones.DnsRecords.AddAsync(id, record, origin: null, cancellationToken), $"add a TXT record to {name}");
        }
    }

    private async Task<(string Zone, IEnumerable<DnsRecord> Records)> ListAsync(string name, CancellationToken cancellationToken)
    {
        CloudflareZone zone = DomainName.IsWithin(name, settings.Zone)
            ? CloudflareZone.Named(client, settings.Zone, settings.ZoneId)
            : CloudflareZone.Of(client, name);
        string id = await zone.FindAsync(cancellationToken);
        CloudflareResult<IReadOnlyList<DnsRecord>> known =
            await client.Zones.DnsRecords.GetAsync(id, new DnsRecordFilter { Type = Type, Name = name }, cancellationToken);
        Require(known, $"list the TXT records of {name}");
        return (id, known.Value!.Where(record => record.Type == Type));
    }

    private void Require<T>(CloudflareResult<T> result, string task)
        where T : class
    {
        if (result.Outcome is not (CloudflareOutcome.Ok or CloudflareOutcome.AlreadyDone))
        {
            throw CloudflareFailure.Of(result, task, settings.Zone, client.TokenSource);
        }
    }
}
