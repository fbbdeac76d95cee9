using System.Net;
using DnsClient;

namespace NexaLoak.Orchestrator.Providers.Dns;

/// <summary>Finds the authoritative name servers of a zone, and queries them directly, so that no cache is involved.</summary>
/// <param name="zone">The zone.</param>
/// <param name="resolver">The resolver that finds them; <c>null</c> for the system's.</param>
internal sealed class NameServerLookup(string zone, IPEndPoint? resolver)
{
    /// <summary>The zone.</summary>
    public string Zone => zone;

    /// <summary>Whether an emulator holds the zone. The system's resolvers are then never queried: they would find the real one.</summary>
    public bool IsEmulated { get; init; }

    /// <summary>The port of the name servers.</summary>
    public int Port { get; init; } = 53;

    /// <summary>The timeout of one query.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The same lookup for another zone.</summary>
    public NameServerLookup For(string other) =>
        new(other, resolver)
        {
            IsEmulated = IsEmulated,
            Port = Port,
            Timeout = Timeout,
        };

    /// <summary>Every address of every name server; at least one.</summary>
    /// <exception cref="DnsException">The resolver returns none.</exception>
    public async Task<IReadOnlyList<NameServer>> FindAsync(CancellationToken cancellationToken)
    {
        if (resolver is null && IsEmulated)
        {
            throw new DnsException(DnsFailure.NotFound, "dns.api is a local emulator, and dns.resolver does not name its name server.");
        }

        IDnsQueryResponse delegation = await QueryAsync(resolver, zone, QueryType.NS, cancellationToken);
        List<NameServer> servers = [];
        string reason = delegation.HasError ? delegation.ErrorMessage : "no NS record has an address";
        foreach (string host in delegation.Answers.NsRecords().Select(record => record.NSDName.Value.TrimEnd('.')))
        {
            foreach (QueryType type in (QueryType[])[QueryType.A, QueryType.AAAA])
            {
                try
                {
                    IDnsQueryResponse addresses = await QueryAsync(resolver, host, type, cancellationToken);
                    servers.AddRange(addresses.Answers.AddressRecords().Select(one => new NameServer(host, new(one.Address, Port))));
                }
                catch (DnsException error)
                {
                    reason = error.Message;
                }
            }
        }

        return servers.Count > 0 ? servers
            : resolver is not null && delegation.Header.HasAuthorityAnswer ? [new NameServer(resolver.ToString(), resolver)]
            : throw new DnsException(DnsFailure.Transient, $"The resolver returned no name server ({reason.TrimEnd('.')}).");
    }

    /// <summary>The TXT records of a name at one server.</summary>
    /// <exception cref="DnsException">It gives no authoritative answer.</exception>
    public async Task<IReadOnlyList<string>> ReadTextsAsync(NameServer server, string name, CancellationToken cancellationToken)
    {
        IDnsQueryResponse response = await QueryAsync(server.EndPoint, name, QueryType.TXT, cancellationToken);

        // A network that intercepts port 53 answers from a cache, which may keep "no such name" for half an hour.
        return response.Header.HasAuthorityAnswer
            ? [.. response.Answers.TxtRecords().Select(record => string.Concat(record.Text))]
            : throw new DnsException(DnsFailure.Transient, $"The answer of {server.EndPoint} is not authoritative.");
    }

    private async Task<IDnsQueryResponse> QueryAsync(IPEndPoint? server, string name, QueryType type, CancellationToken cancellationToken)
    {
        LookupClientOptions options = server is null ? new LookupClientOptions() : new LookupClientOptions(server);
        options.Timeout = Timeout;
        options.Retries = 1;
        options.UseCache = false;
        try
        {
            return await new LookupClient(options).QueryAsync(name, type, cancellationToken: cancellationToken);
        }
        catch (Exception error) when (error is DnsResponseException or InvalidOperationException or ArgumentOutOfRangeException)
        {
            // DnsClient throws the last two when the system has no resolver.
            cancellationToken.ThrowIfCancellationRequested();
            throw new DnsException(DnsFailure.Transient, $"{server?.ToString() ?? "The resolver"} did not answer.", innerException: error);
        }
    }
}
