using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>A provider at which the last two labels of a name are an active zone, unless that is lost.</summary>
internal sealed class FakeZones : IDnsZones
{
    public HashSet<string> Lost { get; } = [];

    public Task<DnsZone> ReadZoneAsync(string name, CancellationToken cancellationToken) =>
        string.Join('.', name.Split('.')[^2..]) is var zone && Lost.Contains(zone)
            ? throw new DnsException(DnsFailure.NotFound, $"There is no zone {zone}.")
            : Task.FromResult(new DnsZone(zone, Inactive: null));
}
