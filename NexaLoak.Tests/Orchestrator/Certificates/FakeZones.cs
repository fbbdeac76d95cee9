using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>A provider at which the last two labels of a name are an active zone.</summary>
internal sealed class FakeZones : IDnsZones
{
    public Task<DnsZone> ReadZoneAsync(string name, CancellationToken cancellationToken) =>
        Task.FromResult(new DnsZone(string.Join('.', name.Split('.')[^2..]), Inactive: null));
}
