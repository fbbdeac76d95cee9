using NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The DNS provider as one server reaches it, for one name.</summary>
internal sealed class DnsProvider(World world, Server caller, IProviderToken token, string domain)
    : IServiceDomains,
        IServiceDomain,
        IDnsZones,
        ITextRecords
{
    // The fleet may learn late of a failure, or be unable to act on it, while a provider or its observers are down.
    private static readonly TimeSpan TroubleMemory = TimeSpan.FromHours(12);

    public IServiceDomain Main => this;

    public string Name => domain;

    public int TtlSeconds => 60;

    private List<DomainRecord> Records => world.RecordsOf(domain);

    public IServiceDomain Find(string name) => new DnsProvider(world, caller, token, name);

    public IServiceDomain FindProxied(string name) => Find(name);

    public Task<DnsZone> ReadZoneAsync(string name, CancellationToken cancellationToken) =>
        Task.FromResult(new DnsZone(RequireZone(name), Inactive: null));

    public Task<IReadOnlyList<DomainRecord>> ListAsync(CancellationToken cancellationToken)
    {
        Connect();
        return Task.FromResult<IReadOnlyList<DomainRecord>>([.. Records, .. world.Ipv6RecordsOf(domain)]);
    }

    public Task SetAsync(string name, string purpose, IReadOnlyCollection<string> texts, CancellationToken cancellationToken)
    {
        Connect();
        RequireZone(name);
        TakeoverCheck.OnChange(world, caller, "a TXT record");
        world.Texts[name] = [.. texts];
        if (purpose == TakeoverRecord.Purpose)
        {
            world.After(TimeSpan.FromSeconds(1), () => world.AnnouncedEpoch = TakeoverClaim.Parse(texts.Single())!.Epoch);
        }

        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<string>> ReadAsync(string name, CancellationToken cancellationToken)
    {
        Connect();
        return Task.FromResult<IReadOnlyList<string>>(world.Texts.GetValueOrDefault(name, []));
    }

    public Task AssignAsync(string address, RecordOwner owner, CancellationToken cancellationToken) =>
        Write(() =>
        {
            ListOf(address).Add(new DomainRecord($"r{world.Changes}", address, owner, TtlSeconds));
            world.At(address)?.WasPublished = true;
        });

    public Task AmendAsync(DomainRecord record, RecordOwner owner, CancellationToken cancellationToken) =>
        Write(() => ListOf(record.Address)[ListOf(record.Address).IndexOf(record)] = record with { Owner = owner });

    public Task UnassignAsync(DomainRecord record, ulong term, CancellationToken cancellationToken) =>
        Write(() =>
        {
            if (
                ListOf(record.Address).RemoveAll(other => other.Id == record.Id) == 0
                || IsIpv6(record.Address)
                || world.Fleet.Names.Retiring.Contains(domain)
            )
            {
                return;
            }

            if (Records.Count == 0)
            {
                world.Fail(Invariant.DnsNeverEmptied, $"The fleet has deleted the last record, {record.Address}.");
            }

            if (world.At(record.Address) is { ServesLatest: true } server && !MayLeave(server, record))
            {
                world.Fail(
                    Invariant.WorkingServerStaysInDns,
                    $"{server.Name} has served with the latest users and config, and leaves DNS."
                );
            }
        });

    private static string RequireZone(string name) =>
        World.ZoneOf(name) ?? throw new DnsException(DnsFailure.NotFound, $"No zone contains {name}.");

    private static bool IsIpv6(string address) => address.Contains(':', StringComparison.Ordinal);

    private List<DomainRecord> ListOf(string address) => IsIpv6(address) ? world.Ipv6RecordsOf(domain) : Records;

    private bool MayLeave(Server server, DomainRecord record) =>
        world.Now - server.TroubledAt < TroubleMemory
        || Disclosure.IsPrivate(world.Fleet, server.Member!)
        || server.Member!.Address != record.Address
        || Records.Count + 1 >= ReconcilerOptions.UsualMostPublished;

    private void Connect()
    {
        if (world.Faults.Has(FaultKind.DnsOutage) || caller.Faults.Has(FaultKind.DnsBlocked))
        {
            throw new DnsException(DnsFailure.Transient, $"The DNS provider {DnsErrors.Silent} 10 s.");
        }

        if (token.ReadAsync(CancellationToken.None).Exception is { } error)
        {
            throw new DnsException(DnsFailure.Unauthenticated, error.GetBaseException().Message);
        }

        RequireZone(domain);
    }

    private Task Write(Action write)
    {
        Connect();
        TakeoverCheck.OnChange(world, caller, "an address record");
        write();
        world.Change();
        return world.Faults.Has(FaultKind.DnsLosesAnswers)
            ? throw new DnsException(DnsFailure.Transient, "The answer was lost.")
            : Task.CompletedTask;
    }
}
