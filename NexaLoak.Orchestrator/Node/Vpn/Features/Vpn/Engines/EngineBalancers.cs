using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Switches a route of a running Xray.</summary>
internal static class EngineBalancers
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private static readonly Method<OverrideBalancerRequest, byte[]> Override = new(
        MethodType.Unary,
        $"xray.app.router.command.{EngineApi.RoutingService}",
        "OverrideBalancerTarget",
        Marshallers.Create(request => request.ToByteArray(), OverrideBalancerRequest.Parser.ParseFrom),
        Marshallers.Create<byte[]>(bytes => bytes, bytes => bytes)
    );

    /// <summary>Makes a balancer choose an outbound, or choose by itself again if that is empty.</summary>
    /// <returns>Whether the engine has answered. One that lacks the balancer has nothing to switch.</returns>
    public static async Task<bool> TryOverrideAsync(string socket, string balancer, string outbound)
    {
        var options = new GrpcChannelOptions { HttpHandler = LocalSocket.HandlerFor(socket), DisposeHttpClient = true };
        using var channel = GrpcChannel.ForAddress("http://engine", options);
        try
        {
            var request = new OverrideBalancerRequest { Balancer = balancer, Outbound = outbound };
            await channel.CreateCallInvoker().AsyncUnaryCall(Override, null, new CallOptions(deadline: DateTime.UtcNow + Timeout), request);
            return true;
        }
        catch (RpcException error)
        {
            // The engine's supervisor and watchdog report an engine that is down or hangs.
            return error.StatusCode is StatusCode.Unimplemented or StatusCode.Unknown;
        }
    }
}
