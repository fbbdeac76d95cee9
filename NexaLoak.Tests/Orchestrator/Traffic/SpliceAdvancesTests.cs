using System.Net;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Traffic;

[Parallelizable]
public sealed class SpliceAdvancesTests
{
    private const long Megabyte = 1_000_000;
    private const long Overhead = 16 << 10;

    private static readonly IPEndPoint Client = new(IPAddress.Loopback, 5000);

    [Test]
    public void Charges_never_exceed_the_true_traffic_and_end_equal_to_the_engines_count([Range(1, 20)] int seed)
    {
        var random = new Random(seed);
        Dictionary<ulong, long> advances = [];
        (long engine, long open, long charged) = (0, 0, 0);
        for (int reading = 1; reading <= 200; reading++)
        {
            (long spliced, long copied, long unseen) = (Draw(), Draw(), Draw());
            open += spliced;
            long ended = reading == 200 ? open : random.NextInt64(open + 1) * random.Next(2);
            long counted = copied + unseen + ended;
            (engine, open) = (engine + counted, open - ended);

            charged += Charge(advances, counted, written: spliced + copied + random.NextInt64((copied / 4) + 1));

            Assert.That(charged, Is.InRange(engine, engine + open));
        }

        Assert.That((charged, advances.Count), Is.EqualTo((engine, 0)));

        long Draw() => random.NextInt64(Megabyte) * random.Next(2);
    }

    [Test]
    public void A_download_that_the_engine_has_not_counted_is_charged_in_full()
    {
        Dictionary<ulong, long> advances = [];

        Assert.That(Charge(advances, counted: 0, written: Megabyte), Is.EqualTo(Megabyte));
        Assert.That(Charge(advances, counted: Megabyte + 7, written: 0), Is.EqualTo(7));
    }

    [Test]
    public void Uploads_and_other_users_are_charged_as_counted() =>
        Assert.That(
            SpliceAdvances.Settle(
                new Dictionary<ulong, long> { [1] = 50 },
                [(1, 3, 0), (1, 0, 20), (2, 0, 9)],
                [],
                new Dictionary<ulong, long>()
            ),
            Is.EqualTo([(1UL, 3UL, 0UL), (2UL, 0UL, 9UL)])
        );

    [Test]
    public void A_socket_that_the_kernel_skipped_once_is_not_measured_from_its_start()
    {
        TcpConnection[] table = [Socket(Megabyte)];
        var sockets = new DownloadSockets(() => table, () => [Owner(1)], Megabyte);
        Assert.That(sockets.Measure(), Is.EqualTo([new SocketWrite(7, 1, Megabyte - Overhead)]));
        sockets.Mark();
        table = [];
        sockets.Mark();

        table = [Socket(2 * Megabyte)];
        Assert.That(sockets.Measure(), Is.Empty);

        sockets.Mark();
        table = [Socket(3 * Megabyte)];
        Assert.That(sockets.Measure(), Is.EqualTo([new SocketWrite(7, 1, Megabyte - Overhead)]));
    }

    [Test]
    public void A_socket_that_users_share_is_charged_to_nobody() =>
        Assert.That(new DownloadSockets(() => [Socket(Megabyte)], () => [Owner(1), Owner(2)], Megabyte).Measure(), Is.Empty);

    [Test]
    public void A_download_is_forgotten_with_its_socket()
    {
        TcpConnection[] table = [Socket(9 * Megabyte)];
        var sockets = new DownloadSockets(() => table, () => [Owner(1)], Megabyte);
        sockets.Downloads.Update([], sockets.Measure());
        sockets.Mark();
        Assert.That(sockets.Save().Open, Has.Count.EqualTo(1));

        table = [];
        for (int reading = 0; reading < 4; reading++)
        {
            sockets.Mark();
        }

        Assert.That(sockets.Save().CalculateSize(), Is.Zero);
    }

    private static long Charge(Dictionary<ulong, long> advances, long counted, long written) =>
        SpliceAdvances
            .Settle(advances, [(1, 0, (ulong)counted)], [new(7, 1, written)], new Dictionary<ulong, long>())
            .Sum(one => (long)one.Down);

    private static TcpConnection Socket(long written) =>
        new(Client)
        {
            Inode = 7,
            Confirmed = (ulong)written - 1000,
            Queued = 1000,
        };

    private static (string, IPEndPoint) Owner(ulong user) => ($"{FleetUsers.LabelPrefix}{user}-0a1b2c3d", Client);
}
