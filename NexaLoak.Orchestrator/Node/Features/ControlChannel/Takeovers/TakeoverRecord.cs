using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

/// <summary>The TXT record with the latest <see cref="TakeoverClaim"/>. An old voter that could change DNS can also read it.</summary>
internal sealed class TakeoverRecord(ITextRecords records, MeetingPlace place, MeetingZones zones, TimeProvider time)
{
    public const string Purpose = "takeover";

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The zones that have the record.</summary>
    /// <exception cref="DnsException">The provider did not answer in time.</exception>
    public Task<string[]> ListZonesAsync(CancellationToken cancellationToken) => InTimeAsync(zones.ListAsync, cancellationToken);

    /// <exception cref="DnsException">The provider did not answer in time.</exception>
    public async Task<TakeoverClaim?> ReadAsync(string zone, CancellationToken cancellationToken)
    {
        IReadOnlyList<string> texts = await InTimeAsync(limit => records.ReadAsync(NameIn(zone), limit), cancellationToken);
        return texts.Select(TakeoverClaim.Parse).MaxBy(claim => claim?.Epoch);
    }

    /// <exception cref="DnsException">The provider did not store it.</exception>
    public Task WriteAsync(string zone, TakeoverClaim claim, CancellationToken cancellationToken) =>
        records.SetAsync(NameIn(zone), Purpose, [claim.ToString()], cancellationToken);

    private async Task<T> InTimeAsync<T>(Func<CancellationToken, Task<T>> read, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ReadTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await read(either.Token);
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw new DnsException(DnsFailure.Transient, "The DNS provider did not answer in time.", null, error);
        }
    }

    private string NameIn(string zone) => $"{Purpose}.{place.NameIn(zone)}";
}
