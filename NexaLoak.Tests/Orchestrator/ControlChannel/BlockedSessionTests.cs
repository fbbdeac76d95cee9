using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>A voter ends the call while an exit node's write waits for flow-control credit.</summary>
public sealed class BlockedSessionTests
{
    private const int LargeBytes = 2 * RejectingServer.WindowBytes;

    [Test]
    public async Task A_session_ends_with_the_status_of_the_voter()
    {
        using var server = new RejectingServer();
        using var directory = new TempDirectory();
        using GrpcChannel channel = GrpcChannel.ForAddress(server.Address);
        var voters = new VoterList(directory.Path, [], new AuxiliaryFiles(NullLogger<AuxiliaryFiles>.Instance));
        var cluster = new RemoteCluster(7, new FleetState(), voters, TimeProvider.System);
        var session = new VoterSession(cluster, new RecentLog(TimeProvider.System), new ManualTimeProvider());
        session.TryReport(new Command { AnnounceIpv6 = new AnnounceIpv6 { Address = new string('a', LargeBytes) } });

        Task running = session.RunAsync(channel, CancellationToken.None);
        await server.RejectAsync(StatusCode.PermissionDenied);

        await Assert.ThatAsync(
            () => running.WaitAsync(Eventually.Limit),
            Throws.TypeOf<RpcException>().With.Property(nameof(RpcException.StatusCode)).EqualTo(StatusCode.PermissionDenied)
        );
    }
}
