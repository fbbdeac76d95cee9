using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>The voters that a leader can send to an observer. Without a script, none answers.</summary>
internal sealed class OtherVoters(Func<string, ObserveRequest, Task<ObserveReply?>>? answer = null) : IVoterObservers
{
    public Task<ObserveReply?> AskAsync(string voter, ObserveRequest request, CancellationToken cancellationToken) =>
        answer?.Invoke(voter, request) ?? Task.FromResult<ObserveReply?>(null);
}
