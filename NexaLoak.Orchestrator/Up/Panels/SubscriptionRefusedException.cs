namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>A subscription server works, but denies one request.</summary>
/// <param name="message">What it has answered.</param>
/// <param name="needsHardwareId">Whether it says that the request lacks a hardware ID.</param>
internal sealed class SubscriptionRefusedException(string message, bool needsHardwareId = false) : Exception(message)
{
    public bool NeedsHardwareId => needsHardwareId;
}
