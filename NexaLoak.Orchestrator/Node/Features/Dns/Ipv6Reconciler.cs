using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Providers.Dns;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>While this node leads, keeps the IPv6 addresses of the served names in line with the fleet. They come beside the others, which have their own reconciler and their guards.</summary>
internal sealed partial class Ipv6Reconciler(
    IRaft raft, FleetState state, IServiceDomains domains, ReconcilerOptions options, TimeProvider time,
    ILogger<Ipv6Reconciler> logger)
    : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly HashSet<string> _names = new(StringComparer.Ordinal);
    private ImmutableSortedDictionary<string, string> _done = ImmutableSortedDictionary<string, string>.Empty;
    private long _listedAt;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override void BeginRun()
    {
        _names.Clear();
        (_done, _listedAt) = (_done.Clear(), 0);
    }

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = Disclosure.ToAnyone(state.View.Fleet);
        ImmutableSortedDictionary<string, string> wanted = Ipv6Choice.Wanted(fleet);
        bool isNews = !wanted.SequenceEqual(_done) || !fleet.Names.Served.IsSupersetOf(_names) || (!wanted.IsEmpty && !_names.IsSupersetOf(fleet.Names.Served));

        // A fleet that never had such an address asks the DNS provider nothing.
        if (!isNews && (wanted.IsEmpty || Time.GetElapsedTime(_listedAt) < options.RelistInterval))
        {
            return;
        }

        _names.UnionWith(fleet.Names.Served);
        bool isDone = true;
        foreach (string name in _names)
        {
            isDone &= await TryKeepAsync(name, fleet, term, lost).ConfigureAwait(false);
        }

        _listedAt = Time.GetTimestamp();
        if (isDone)
        {
            _done = wanted;
            _names.IntersectWith(fleet.Names.Served);
        }
        else
        {
            await Task.Delay(options.MaxRetryInterval, Time, lost).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryKeepAsync(string name, FleetData fleet, ulong term, CancellationToken lost)
    {
        var client = new DomainClient(domains.FindIpv6(name), Raft, options, BootTimeProvider.InPlaceOf(Time));
        try
        {
            DomainContent content = await client.ListAsync(lost).ConfigureAwait(false);
            foreach (DomainChange change in Ipv6Choice.Changes(FleetPools.Behind(fleet, name), content, fleet.Names.Served.Contains(name) && name != fleet.Names.Proxied))
            {
                await client.WriteAsync(change, term, lost).ConfigureAwait(false);
                LogChanged(change.ToString(), name);
            }

            return true;
        }
        catch (DnsException failure)
        {
            LogFailed(name, failure.Message);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Information, "Done: {Change} at {Name}.")]
    private partial void LogChanged(string change, string name);

    [LoggerMessage(LogLevel.Warning, "Failed to update the AAAA records of {Name}: {Reason}")]
    private partial void LogFailed(string name, string reason);
}
