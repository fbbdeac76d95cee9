using Google.Protobuf;
using Grpc.Core;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>Writes subscriptions for servers that don't vote, whose users ask for them there.</summary>
internal sealed class SubscriptionRelay(ISubscriptions subscriptions, FleetState state, IRaft raft)
{
    /// <summary>Answers a server.</summary>
    /// <exception cref="RpcException">The caller does not belong to the fleet.</exception>
    public async Task<SubscribeReply> FindAsync(SubscribeRequest request, ByteString key, CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        if (!fleet.Nodes.Values.Any(node => fleet.Server(node).RunsEngine && !key.IsEmpty && node.Profile.Key == key))
        {
            throw new RpcException(
                new Status(StatusCode.PermissionDenied, "Only servers of the fleet may ask for subscriptions, and entry servers may not."));
        }

        var query = new SubscriptionQuery(request.Token)
        {
            Agent = request.Agent, Accept = request.Accept, Host = request.Host, Form = request.Form, Network = request.Network, Country = request.Country,
            Language = request.Language, MayNeedIpv6 = request.MayNeedIpv6,
            Device = new ClientDevice(request.DeviceId, request.DeviceModel),
        };
        bool isStale = !raft.Status.IsReady;
        return await subscriptions.FindAsync(query, cancellationToken) is not { } found ? new SubscribeReply { IsStale = isStale } : new SubscribeReply
        {
            IsFound = true,
            ContentType = found.ContentType,
            Headers = { found.Headers.Select(header => new SubscribeHeader { Name = header.Key, Value = header.Value }) },
            Body = found.Body,
            Status = (uint)found.Status,
            ServedUser = found.ServedUser,
            IsStale = isStale,
        };
    }
}
