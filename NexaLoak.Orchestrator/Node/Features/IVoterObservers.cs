using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Has another voter ask an observer.</summary>
internal interface IVoterObservers
{
    /// <summary>The observer's results; <c>null</c> if the voter does not answer, or is of an earlier version.</summary>
    Task<ObserveReply?> AskAsync(string voter, ObserveRequest request, CancellationToken cancellationToken);
}
