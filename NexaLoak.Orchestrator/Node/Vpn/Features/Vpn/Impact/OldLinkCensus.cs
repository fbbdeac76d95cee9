using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Impact;

/// <summary>Counts the recently imported users who have not reached the fleet, and none of whose old links work. Thread-safe.</summary>
/// <param name="stableSetup">Gives the revision that the servers run.</param>
internal sealed class OldLinkCensus(Func<FleetData, AccessSetup> stableSetup) : IStatusSource
{
    // Some users of a panel never come back, and must not keep the finding open.
    private const long WatchMs = 7 * TimeSpan.MillisecondsPerDay;

    private readonly Lock _gate = new();
    private (ulong Config, ulong Secrets, ulong Users, ulong Imports, long Minute) _counted;
    private (int Count, string Reason) _result = (0, "");

    /// <inheritdoc/>
    public NodeView AddToView(NodeView own, FleetData fleet)
    {
        long now = own.NowUnixMs;
        if (!own.IsFresh || fleet.Vpn.Version == 0 || fleet.PanelLinks.Values.All(link => now - link.ImportedUnixMs > WatchMs))
        {
            return own;
        }

        lock (_gate)
        {
            long minute = now / TimeSpan.MillisecondsPerMinute;
            var inputs = (fleet.Vpn.Version, fleet.Secrets.Version, fleet.Users.AccessDigest, fleet.ImportBaselines.Digest, minute);
            if (inputs != _counted)
            {
                (_counted, _result) = (inputs, Count(stableSetup(fleet), now));
            }

            return own with
            {
                UsersWithBrokenLinks = _result,
            };
        }
    }

    private static (int, string) Count(AccessSetup setup, long nowUnixMs)
    {
        var check = new OldLinkCheck(setup);
        (int count, string reason) = (0, "");
        foreach (FleetUser user in setup.Users.Users.Values.Where(user => user.IsServed(nowUnixMs) && !setup.Imported.HasArrived(user)))
        {
            PanelLinkRecord[] links = setup.Imported.Of(user);
            if (
                links.Any(link => nowUnixMs - link.ImportedUnixMs <= WatchMs)
                && links.All(link => check.WhyRejected(link.Text, user) is not null)
            )
            {
                (count, reason) = (count + 1, check.WhyRejected(links[0].Text, user)!);
            }
        }

        return (count, reason);
    }
}
