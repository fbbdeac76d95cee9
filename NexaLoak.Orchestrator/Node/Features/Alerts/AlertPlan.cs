using NexaLoak.Orchestrator.Providers.Chats;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>Whom the fleet tells of its troubles, and who may talk to it.</summary>
internal sealed record AlertPlan
{
    /// <summary>Nobody.</summary>
    public static AlertPlan None { get; } = new();

    /// <summary>How long a trouble has to last before it is told of.</summary>
    public TimeSpan After { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Addresses that are told.</summary>
    public IReadOnlyList<Uri> Webhooks { get; init; } = [];

    /// <summary>An address that hears of the fleet every minute, and raises the alarm when it does not; <c>null</c> for none.</summary>
    public Uri? Ping { get; init; }

    /// <summary>Chats that are told, and where people may talk to the fleet.</summary>
    public IReadOnlyList<IChat> Chats { get; init; } = [];

    /// <summary>When, in UTC, the counts of users who need attention are sent; <c>null</c> for never.</summary>
    public TimeOnly? DailySummary { get; init; }

    /// <summary>Whether anybody is told.</summary>
    public bool IsEmpty => Webhooks.Count == 0 && Chats.Count == 0;
}
