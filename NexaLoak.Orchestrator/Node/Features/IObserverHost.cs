using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Asks an observer on behalf of another voter.</summary>
internal interface IObserverHost
{
    /// <summary>The observer's results, which are empty if it has none.</summary>
    Task<ObserveReply> ObserveAsync(ObserveRequest request, CancellationToken cancellationToken);
}
