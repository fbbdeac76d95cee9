using System.Net;
using NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>One member's questions at another's fleet port.</summary>
internal sealed class HistoryCalls(World world, Server server) : IMemberHistories
{
    public Task<ReadHistoryReply?> AskAsync(IPEndPoint member, CancellationToken cancellationToken) =>
        Task.FromResult(
            server.CanTalk && world.At(member.Address.ToString()) is { CanTalk: true, Process: { Description.IsExit: false } other }
                ? other.Get<TakeoverFence>().History
                : null
        );
}
