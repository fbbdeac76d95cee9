using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Traffic;

[Parallelizable]
public sealed class OpenDownloadsTests
{
    private const long Megabyte = 1_000_000;
    private const long Buffer = Megabyte;

    [TestCase(0)]
    [TestCase(Megabyte)]
    [TestCase(20 * Megabyte)]
    public void Short_connections_are_charged_beside_an_open_download(long bytesPerReading)
    {
        var account = new Account();
        account.Read(counted: 0, 80 * Megabyte);

        for (int reading = 0; reading < 20; reading++)
        {
            account.Read(counted: 10 * Megabyte, bytesPerReading);
        }

        long traffic = (280 * Megabyte) + (20 * bytesPerReading);
        Assert.That(account.Charged, Is.InRange(traffic - Buffer, traffic));
    }

    [Test]
    public void A_download_that_was_counted_while_its_socket_stays_open_is_not_charged_again()
    {
        var account = new Account();
        account.Read(counted: 0, 80 * Megabyte);

        account.Read(counted: 80 * Megabyte, 0);
        account.Read(counted: Megabyte, 0);

        Assert.That(account.Charged, Is.EqualTo(81 * Megabyte));
    }

    [Test]
    public void A_download_that_seemed_to_end_is_charged_when_it_continues()
    {
        var account = new Account();
        account.Read(counted: 0, 10 * Megabyte);
        account.Read(counted: 50 * Megabyte, 0);

        account.Read(counted: 0, Megabyte);

        Assert.That(account.Charged, Is.InRange((61 * Megabyte) - Buffer, 61 * Megabyte));
    }

    [Test]
    public void A_socket_that_receives_buffered_bytes_late_is_not_taken_for_spliced()
    {
        var account = new Account();

        for (int burst = 0; burst < 100; burst++)
        {
            account.Read(counted: 5 * Buffer, 4 * Buffer);
            account.Read(counted: 0, Buffer);
        }

        Assert.That(account.Charged, Is.InRange(500 * Buffer, 501 * Buffer));
    }

    [Test]
    public void A_socket_of_tiny_packets_is_not_taken_for_spliced()
    {
        var downloads = new OpenDownloads(Buffer);

        for (int reading = 0; reading < 100; reading++)
        {
            Assert.That(downloads.Update([(1, 0, Megabyte)], [new(7, 1, 3 * Megabyte)]), Is.Empty);
        }
    }

    [Test]
    public void Charges_never_exceed_the_true_traffic_and_end_equal_to_the_engines_count([Range(1, 20)] int seed)
    {
        const int Sockets = 12;
        var random = new Random(seed);
        var account = new Account();
        int[] ends = [.. Enumerable.Range(0, Sockets).Select(_ => random.Next(1, 100))];
        long[] open = new long[Sockets];
        long engine = 0;
        for (int reading = 1; reading < 100; reading++)
        {
            long counted = Draw();
            long[] written = [.. ends.Select(end => reading <= end ? Draw() : 0)];
            for (int socket = 0; socket < Sockets; socket++)
            {
                open[socket] += written[socket];
                if (socket % 4 == 0 || reading == ends[socket])
                {
                    (counted, open[socket]) = (counted + open[socket], 0);
                }
            }

            engine += counted;
            account.Read(counted, written);

            Assert.That(account.Charged, Is.InRange(engine, engine + open.Sum()));
        }

        Assert.That(account.Charged, Is.EqualTo(engine));

        long Draw() => random.Next(4) == 0 ? random.NextInt64(10 * Megabyte) : 0;
    }

    [TestCase("{}", 1 << 20)]
    [TestCase("""{ "policy": { "levels": { "0": { "bufferSize": 4 }, "1": { "bufferSize": 10240 }, "2": {} } } }""", 11 << 20)]
    [TestCase("""{ "policy": { "levels": { "0": { "bufferSize": -1 } } } }""", (long)int.MaxValue * 1024 + (1 << 20))]
    public void The_allowance_for_buffers_follows_the_policy(string configuration, long bytes) =>
        Assert.That(Splice.BufferBytesIn(configuration), Is.EqualTo(bytes));

    private sealed class Account
    {
        private readonly OpenDownloads _downloads = new(Buffer);
        private readonly Dictionary<ulong, long> _advances = [];

        public long Charged { get; private set; }

        public void Read(long counted, params long[] written)
        {
            (ulong, ulong, ulong)[] counts = [(1, 0, (ulong)counted)];
            SocketWrite[] writes = [.. written.Select((bytes, i) => new SocketWrite((ulong)i, 1, bytes)).Where(write => write.Bytes > 0)];
            Charged += SpliceAdvances.Settle(_advances, counts, writes, _downloads.Update(counts, writes)).Sum(charge => (long)charge.Down);
        }
    }
}
