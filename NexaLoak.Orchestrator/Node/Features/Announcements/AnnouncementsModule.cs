using NexaLoak.Orchestrator.Hosting;

namespace NexaLoak.Orchestrator.Features.Announcements;

/// <summary>Announcements from operators to servers and users.</summary>
internal sealed class AnnouncementsModule : IFeatureModule
{
    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapAnnouncements();
}
