using NexaLoak.Orchestrator.Providers.Chats;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>What other features may know of the alert config.</summary>
internal sealed class AlertChannels(AlertPlanReader plans) : ITelegramFiles
{
    /// <inheritdoc/>
    public IFileChat? Bot => plans.Current.Chats.OfType<IFileChat>().FirstOrDefault();
}
