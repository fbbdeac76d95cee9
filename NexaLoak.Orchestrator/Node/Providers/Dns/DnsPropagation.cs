using NexaLoak.Orchestrator.Fleet.Dns;

namespace NexaLoak.Orchestrator.Providers.Dns;

/// <summary>Waits until the zone's authoritative name servers return new TXT records.</summary>
internal sealed partial class DnsPropagation(NameServerLookup lookup, IDnsZones zones, TimeProvider time, ILogger<DnsPropagation> logger)
{
    // An address that has never answered is given up after this many rounds. IPv6 addresses are often unreachable.
    private const int SilentRounds = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan FallbackDelay = TimeSpan.FromSeconds(60);

    // With anycast, the CA reaches other instances of the same addresses.
    private static readonly TimeSpan AnycastDelay = TimeSpan.FromSeconds(3);

    /// <summary>Returns once every reachable name server has all the texts, or after a fixed delay if none is reachable.</summary>
    /// <exception cref="DnsException">A name server still lacks a text after three minutes.</exception>
    public async Task WaitAsync(string name, IReadOnlyCollection<string> texts, CancellationToken cancellationToken)
    {
        NameServerLookup zone = DomainName.IsWithin(name, lookup.Zone)
            ? lookup
            : lookup.For((await zones.ReadZoneAsync(name, cancellationToken)).Name);
        string? unreachable = await PollAsync(zone, name, texts, cancellationToken);
        if (unreachable is not null)
        {
            LogFallback(zone.Zone, FallbackDelay.TotalSeconds, unreachable);
        }

        await Task.Delay(unreachable is null ? AnycastDelay : FallbackDelay, time, cancellationToken);
    }

    /// <returns>Why no name server could be queried; <c>null</c> if the texts are visible.</returns>
    private async Task<string?> PollAsync(
        NameServerLookup zone,
        string name,
        IReadOnlyCollection<string> texts,
        CancellationToken cancellationToken
    )
    {
        Probe[] probes;
        try
        {
            probes = [.. (await zone.FindAsync(cancellationToken)).Select(server => new Probe(server))];
        }
        catch (DnsException error)
        {
            return error.Message;
        }

        long started = time.GetTimestamp();
        Probe[] waiting = probes;
        for (int round = 1; ; round++)
        {
            await Task.WhenAll(waiting.Select(probe => QueryAsync(probe, name, texts, cancellationToken)));
            waiting = [.. waiting.Where(probe => !probe.HasTexts && (probe.HasAnswered || round < SilentRounds))];
            if (waiting.Length == 0)
            {
                return Conclude(probes);
            }

            if (time.GetElapsedTime(started) >= Limit)
            {
                throw new DnsException(
                    DnsFailure.Transient,
                    $"After {Limit.TotalMinutes:0} minutes, the TXT record of {name} is still missing at {Hosts(waiting)}. "
                        + $"Check that the registrar of {zone.Zone} lists only the DNS provider's name servers."
                );
            }

            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    private async Task QueryAsync(Probe probe, string name, IReadOnlyCollection<string> texts, CancellationToken cancellationToken)
    {
        try
        {
            probe.HasTexts = texts.All((await lookup.ReadTextsAsync(probe.Server, name, cancellationToken)).Contains);
            probe.HasAnswered = true;
        }
        catch (DnsException error)
        {
            probe.Error = error.Message;
        }
    }

    private string? Conclude(Probe[] probes)
    {
        Probe[] skipped = [.. probes.Where(probe => !probes.Any(other => other.HasAnswered && other.Server.Host == probe.Server.Host))];
        if (skipped.Length == probes.Length)
        {
            return skipped[0].Error;
        }

        if (skipped.Length > 0)
        {
            LogSkipped(Hosts(skipped), skipped[0].Error);
        }

        return null;
    }

    private static string Hosts(Probe[] probes) => string.Join(", ", probes.Select(probe => probe.Server.Host).Distinct());

    [LoggerMessage(LogLevel.Warning, "Cannot query the name servers of {Zone}; waiting {Seconds:0} s for the TXT record instead: {Reason}")]
    private partial void LogFallback(string zone, double seconds, string reason);

    [LoggerMessage(LogLevel.Warning, "Did not check the TXT record at {Hosts}: {Reason}")]
    private partial void LogSkipped(string hosts, string reason);

    private sealed class Probe(NameServer server)
    {
        public NameServer Server => server;

        public bool HasAnswered { get; set; }

        public bool HasTexts { get; set; }

        public string Error { get; set; } = "";
    }
}
