using System.Collections.Concurrent;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Asks an observer through any voter that reaches it. One inside the country cannot answer a blocked leader.</summary>
internal sealed class ObserverAccess(ObservationPlanReader plan, FleetState state, NodeDescription self, IVoterObservers voters)
    : IObserverHost
{
    private const string NoVoter = "No voter reaches it. If it runs inside the country, they may all be blocked.";

    // The voter that each source last answered. It is tried first, because the others cost a timeout.
    private readonly ConcurrentDictionary<string, string> _answered = new(StringComparer.Ordinal);

    /// <summary>Runs one round; <c>null</c> while the source has asked for a pause.</summary>
    public async Task<ReachResult?> LookAsync(IReachSource source, IReadOnlyList<ReachTarget> targets, CancellationToken cancellationToken)
    {
        string first = _answered.GetValueOrDefault(source.Name, self.Name);
        IEnumerable<string> others = state
            .View.Fleet.ReachableVoters.Where(voter => state.View.Fleet.Server(voter).IsConnected)
            .Select(voter => voter.Name);
        ReachResult? own = null;
        foreach (string voter in others.Prepend(self.Name).Distinct().OrderBy(voter => voter != first))
        {
            ReachResult? result =
                voter == self.Name
                    ? own = await source.LookAsync(targets, cancellationToken).ConfigureAwait(false)
                    : await AskAsync(voter, source, targets, cancellationToken).ConfigureAwait(false);
            if (result is not { IsUnreachable: true })
            {
                _answered[source.Name] = voter;
                return result;
            }
        }

        return own! with
        {
            Error = $"{own.Error} {NoVoter}",
        };
    }

    /// <inheritdoc/>
    public async Task<ObserveReply> ObserveAsync(ObserveRequest request, CancellationToken cancellationToken)
    {
        if (plan.Current.Sources.FirstOrDefault(one => one.Name == request.Source) is not { } source)
        {
            return new ObserveReply { IsUnreachable = true };
        }

        ReachTarget[] targets = [.. request.Targets.Select(target => new ReachTarget(target.Node, target.Address, (int)target.Port))];
        return await source.LookAsync(targets, cancellationToken).ConfigureAwait(false) is { Rounds: [var round] } result
            ? new ObserveReply
            {
                IsUnreachable = result.IsUnreachable,
                Network = round.Network,
                Country = round.Country,
                Sights = { round.Sights },
            }
            : new ObserveReply();
    }

    private async Task<ReachResult?> AskAsync(
        string voter,
        IReachSource source,
        IReadOnlyList<ReachTarget> targets,
        CancellationToken cancellationToken
    )
    {
        var request = new ObserveRequest
        {
            Source = source.Name,
            Targets =
            {
                targets.Select(target => new ProbeTarget
                {
                    Node = target.Node,
                    Address = target.Address,
                    Port = (uint)target.Port,
                }),
            },
        };
        return await voters.AskAsync(voter, request, cancellationToken).ConfigureAwait(false) switch
        {
            null or { IsUnreachable: true } => new ReachResult([]) { IsUnreachable = true },
            { Sights.Count: 0 } => null,
            var reply => ReachResult.Of([new ReachRound(source.Name, reply.Network, reply.Country, reply.Sights)], error: ""),
        };
    }
}
