using NexaLoak.Orchestrator.Features.Announcements;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>Announcements from operators to servers and users.</summary>
internal sealed class AnnouncementsModule : IFeatureModule
{
    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapAnnouncements();
}
