using System.Net;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Net.Client;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Benchmarks.Fleet.Scale;

/// <summary>Acts as an exit node that every third user is connected to: it reports their devices and traffic to real voters.</summary>
internal static class OnlineUsers
{
    private const int DeviceSeconds = 5;
    private const int FullReportSeconds = 60;
    private const double MovingShare = 0.02;

    /// <summary>Keeps a session with a voter until cancelled. With 0 users, it sends heartbeats only.</summary>
    public static async Task ReportAsync(string folder, IPEndPoint voter, int users, CancellationToken end)
    {
        while (true)
        {
            try
            {
                await RunSessionAsync(folder, voter, users, end);
            }
            catch (RpcException error) when (!end.IsCancellationRequested)
            {
                // A voter ends its sessions during an election.
                Console.Error.WriteLine($"Reconnecting to {voter}: {RpcErrors.Describe(error)}");
            }
        }
    }

    private static async Task RunSessionAsync(string folder, IPEndPoint voter, int users, CancellationToken end)
    {
        var authority = LinkAuthority.Read(Path.Combine(folder, "ca.crt"));
        using X509Certificate2 own = LinkKey.Read(Path.Combine(folder, "node.key"));
        using GrpcChannel channel = LinkChannel.Open(voter, authority.Names[0], own, shown => authority.IsMember(shown, ""));
        using AsyncDuplexStreamingCall<SessionReport, SessionNews> call = new FleetLink.FleetLinkClient(channel).Session(new CallOptions());
        ulong[] online = [.. Enumerable.Range(1, users / 3).Select(number => 3 * (ulong)number)];
        var random = new Random(1);
        var book = new TrafficBook([], (ulong)DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), _ => { });
        ServerTraffic counted = ServerTraffic.None;
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        for (int second = 0; await timer.WaitForNextTickAsync(end); second++)
        {
            await SendAsync(null);
            IEnumerable<ulong> moved =
                second % FullReportSeconds == 0 ? online
                : second % DeviceSeconds == 0 ? online.Where(_ => random.NextDouble() < MovingShare)
                : [];
            foreach (ulong[] some in moved.Chunk(DeviceCommands.MostAtOnce))
            {
                IEnumerable<UserDevices> devices = some.Select(user => new UserDevices
                {
                    User = user,
                    Devices = { (uint)random.Next(ushort.MaxValue) },
                });
                await SendAsync(new Command { ReportDevices = new ReportDevices { Users = { devices } } });
            }

            if (second % (int)TrafficReporter.Rest.TotalSeconds == 0)
            {
                uint hour = (uint)(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() / TimeSpan.MillisecondsPerHour);
                book.Add(hour, [.. online.Select(user => (user, (ulong)random.Next(100_000), (ulong)random.Next(1_000_000)))]);
            }

            if (book.Next(counted) is { } report)
            {
                await SendAsync(new Command { ReportTraffic = report });
                counted = counted with { Epoch = report.Epoch, Number = report.Number };
            }
        }

        Task SendAsync(Command? command) => call.RequestStream.WriteAsync(new SessionReport { Report = command }, end);
    }
}
