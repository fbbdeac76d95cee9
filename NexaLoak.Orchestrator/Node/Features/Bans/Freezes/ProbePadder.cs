using System.Net;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Bans.Freezes;

/// <summary>Chooses a probe's padding by its path, and keeps the padding off its user's quota. Thread-safe.</summary>
internal sealed class ProbePadder(FreezeTracker tracker, ProbeOwners owners, PaddingCredits credits)
{
    /// <summary>As <see cref="FreezeTracker.BeginProbe"/>.</summary>
    public async Task<int?> BeginAsync(IPEndPoint source)
    {
        if (!tracker.DependsOnPath(source.Address))
        {
            return 0;
        }

        UserConnection? owner = await owners.FindAsync(source);
        int? padding = tracker.BeginProbe(source, owner?.Inbound ?? "");
        if (owner is not null && padding is > 0 and var bytes)
        {
            credits.Add(FleetUsers.NumberIn(owner.Label), bytes);
        }

        return padding;
    }
}
