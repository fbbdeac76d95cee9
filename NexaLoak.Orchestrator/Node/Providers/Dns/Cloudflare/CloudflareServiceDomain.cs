using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

/// <summary>A served name in a zone at Cloudflare.</summary>
internal sealed class CloudflareServiceDomain : IServiceDomain
{
    /// <summary>The time to live that stands for Cloudflare's choice, which proxied records have.</summary>
    public const int AutomaticTtl = 1;

    private readonly CloudflareClient _client;
    private readonly CloudflareZone _zone;
    private readonly string _domain;

    /// <summary>Creates the domain. Nothing is sent before the first call.</summary>
    /// <param name="client">The way to Cloudflare; not disposed here.</param>
    /// <param name="zone">The zone that it lies in.</param>
    /// <param name="domain">Its full name, in the form of <see cref="DomainName"/>.</param>
    /// <param name="ttl">Time to live of the records: 60 to 86400 seconds, or 1 to let Cloudflare choose.</param>
    /// <exception cref="ArgumentException">The name is malformed, or the time to live is out of bounds.</exception>
    public CloudflareServiceDomain(CloudflareClient client, CloudflareZone zone, string domain, int ttl)
    {
        _client = client;
        _zone = zone;
        _domain = DomainName.IsValid(domain) ? domain : throw new ArgumentException($"'{domain}' is not a domain name.", nameof(domain));
        TtlSeconds = ttl is 1 or (>= 60 and <= 86400)
            ? ttl
            : throw new ArgumentException($"A TTL of {ttl} s is not valid: use 60 to 86400, or 1 for automatic.", nameof(ttl));
    }

    /// <inheritdoc/>
    public string Name => _domain;

    /// <inheritdoc/>
    public int TtlSeconds { get; }

    /// <inheritdoc/>
    public bool IsProxied { get; init; }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<DomainRecord>> ListAsync(CancellationToken cancellationToken)
    {
        string zoneId = await _zone.FindAsync(cancellationToken);
        CloudflareResult<IReadOnlyList<DnsRecord>> result = await _client.Zones.DnsRecords.GetAsync(
            zoneId, new DnsRecordFilter { Name = _domain }, cancellationToken);
        if (result.Outcome != CloudflareOutcome.Ok)
        {
            throw Failure(result, $"list the records of {_domain}");
        }

        // The filter is checked here again: what another name's record looks like must never matter.
        return [.. result.Value.Where(IsOfDomain).Select(ToDomainRecord)];
    }

    /// <inheritdoc/>
    public async Task AssignAsync(string address, RecordOwner owner, CancellationToken cancellationToken)
    {
        if (!IPAddress.TryParse(address, out IPAddress? parsed) || parsed.ToString() != address)
        {
            throw new DnsException(DnsFailure.Invalid, $"'{address}' is not an IP address in its canonical form.");
        }

        var record = new NewDnsRecord
        {
            Type = TypeOf(address), Name = _domain, Content = address, Ttl = TtlSeconds, Proxied = IsProxied, Comment = Comment(owner),
        };
        string zoneId = await _zone.FindAsync(cancellationToken);
        CloudflareResult<DnsRecord> result = await _client.Zones.DnsRecords.AddAsync(
            zoneId, record, new WriteOrigin(owner.Term, $"assign:{owner.Node}"), cancellationToken);
        if (result.Outcome is not (CloudflareOutcome.Ok or CloudflareOutcome.AlreadyDone))
        {
            string task = $"add {address} to {_domain}";
            throw await ObstacleAsync(zoneId, result, task, cancellationToken) ?? Failure(result, task);
        }
    }

    /// <inheritdoc/>
    public async Task AmendAsync(DomainRecord record, RecordOwner owner, CancellationToken cancellationToken)
    {
        var change = new ModifiedDnsRecord
        {
            Type = TypeOf(record.Address), Name = _domain, Ttl = TtlSeconds, Proxied = IsProxied, Comment = Comment(owner),
        };
        string zoneId = await _zone.FindAsync(cancellationToken);
        if (!await IsUnchangedAsync(zoneId, record, cancellationToken))
        {
            throw new DnsException(DnsFailure.Transient, $"The record of {record.Address} at {_domain} was deleted by someone else since it was listed.");
        }

        string operation = $"{(record.Owner is null ? "adopt" : "restore")}:{owner.Node}";
        CloudflareResult<DnsRecord> result = await _client.Zones.DnsRecords.UpdateAsync(
            zoneId, record.Id, change, new WriteOrigin(owner.Term, operation), cancellationToken);
        if (result.Outcome != CloudflareOutcome.Ok)
        {
            throw Failure(result, $"change the record of {record.Address} at {_domain}");
        }
    }

    /// <inheritdoc/>
    public async Task UnassignAsync(DomainRecord record, ulong term, CancellationToken cancellationToken)
    {
        if (record.Owner is not { } owner)
        {
            throw new DnsException(
                DnsFailure.Invalid, $"The record of {record.Address} at {_domain} is not managed by this fleet, and was not deleted.");
        }

        string zoneId = await _zone.FindAsync(cancellationToken);
        if (!await IsUnchangedAsync(zoneId, record, cancellationToken))
        {
            return;
        }

        CloudflareResult<ObjectId> result = await _client.Zones.DnsRecords.DeleteAsync(
            zoneId, record.Id, new WriteOrigin(term, $"unassign:{owner.Node}"), cancellationToken);
        if (result.Outcome != CloudflareOutcome.Ok && !result.HasError(CloudflareErrorCode.RecordDoesNotExist))
        {
            throw Failure(result, $"delete {record.Address} from {_domain}");
        }
    }

    /// <summary>Looks at the record once more before it is deleted or changed: someone may have taken it over since it was listed.</summary>
    /// <returns><c>false</c> when it is gone already.</returns>
    /// <exception cref="DnsException">It is another record by now, or can't be read.</exception>
    private async Task<bool> IsUnchangedAsync(string zoneId, DomainRecord record, CancellationToken cancellationToken)
    {
        CloudflareResult<DnsRecord> current = await _client.Zones.DnsRecords.GetDetailsAsync(zoneId, record.Id, cancellationToken);
        if (current.HasError(CloudflareErrorCode.RecordDoesNotExist))
        {
            return false;
        }

        if (current.Outcome != CloudflareOutcome.Ok)
        {
            throw Failure(current, $"read the record of {record.Address} at {_domain}");
        }

        return IsOfDomain(current.Value) && ToDomainRecord(current.Value) == record
            ? true
            : throw new DnsException(
                DnsFailure.Transient, $"The record of {record.Address} at {_domain} was changed by someone else since it was listed.");
    }

    /// <summary>Names the record that leaves no room for an address, if there is one.</summary>
    private async Task<DnsException?> ObstacleAsync(string zoneId, CloudflareResult<DnsRecord> refusal, string task, CancellationToken cancellationToken)
    {
        string? type = refusal.HasError(CloudflareErrorCode.HostExists) || refusal.HasError(CloudflareErrorCode.AliasExists) ? "CNAME"
            : refusal.HasError(CloudflareErrorCode.DelegationExists) ? "NS"
            : null;
        if (type is null)
        {
            return null;
        }

        CloudflareResult<IReadOnlyList<DnsRecord>> found = await _client.Zones.DnsRecords.GetAsync(
            zoneId, new DnsRecordFilter { Type = type, Name = _domain }, cancellationToken);
        string target = found.Outcome == CloudflareOutcome.Ok && found.Value is [var record, ..] ? $" to {record.Content}" : "";
        return new DnsException(
            DnsFailure.Invalid,
            $"Cloudflare did not {task}: the {type} record of {_domain}{target} conflicts with it. "
                + $"Delete that record in the zone {_zone.Name}, or use another name: a name cannot have both it and address records.");
    }

    private bool IsOfDomain(DnsRecord record)
        => record.Type is "A" or "AAAA" && string.Equals(record.Name.TrimEnd('.'), _domain, StringComparison.OrdinalIgnoreCase);

    private static string TypeOf(string address) => FleetRules.IsIpv6(address) ? "AAAA" : "A";

    private static string Comment(RecordOwner owner)
    {
        try
        {
            return owner.ToComment();
        }
        catch (FormatException e)
        {
            throw new DnsException(DnsFailure.Invalid, e.Message, innerException: e);
        }
    }

    private static DomainRecord ToDomainRecord(DnsRecord record)
    {
        bool isOurs = RecordOwner.TryParse(record.Comment, out RecordOwner? owner);
        return new DomainRecord(record.Id, record.Content, owner, record.Ttl) { IsProxied = record.Proxied, Comment = isOurs ? "" : record.Comment ?? "" };
    }

    private DnsException Failure<T>(CloudflareResult<T> result, string task)
        where T : class
    {
        if (result.Outcome == CloudflareOutcome.NotFound)
        {
            _zone.Forget();
        }

        return CloudflareFailure.Of(result, task, _zone.Name, _client.TokenSource);
    }
}
