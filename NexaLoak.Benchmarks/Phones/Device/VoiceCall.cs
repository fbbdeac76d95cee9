using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using NexaLoak.Benchmarks.Phones.Internet;
using NexaLoak.Benchmarks.Phones.Network;
using NexaLoak.Orchestrator.Demo;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>Sends 50 small UDP packets a second through the tunnel to an echo, which it finds by name.</summary>
internal static class VoiceCall
{
    private const int PacketBytes = 160;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(5);
    private static readonly IPEndPoint AnyPort = new(IPAddress.Any, 0);

    /// <returns>The round trip of each packet in milliseconds; infinity for a lost one.</returns>
    public static async Task<double[]> CallAsync(this Phone phone, TimeSpan duration)
    {
        using Socket control = phone.Host.Network.Bind(AnyPort, SocketType.Stream);
        using Socket voice = phone.Host.Network.Bind(AnyPort, SocketType.Dgram);
        await voice.ConnectAsync(phone.ProxyPort is { } port ? await AssociateAsync(control, port) : await ResolveAsync(phone.Host));
        byte[] name = Encoding.ASCII.GetBytes(Names.Ipv4Site);
        byte[] socksHeader = [0, 0, 0, 3, (byte)name.Length, .. name, MockInternet.EchoPort >> 8, MockInternet.EchoPort & 0xFF];
        byte[] prefix = [.. phone.ProxyPort is null ? [] : socksHeader, .. Enumerable.Repeat((byte)0x80, PacketBytes - sizeof(int))];

        long[] sent = new long[(int)(duration / Interval)];
        using var hangUp = new CancellationTokenSource();
        using var timer = new PeriodicTimer(Interval);
        Task<double[]> roundTrips = ListenAsync(voice, sent, hangUp.Token);
        for (int number = 0; number < sent.Length && await timer.WaitForNextTickAsync(); number++)
        {
            sent[number] = Stopwatch.GetTimestamp();
            await voice.SendAsync((byte[])[.. prefix, .. BitConverter.GetBytes(number)]);
        }

        hangUp.CancelAfter(Linger);
        return await roundTrips;
    }

    private static async Task<double[]> ListenAsync(Socket voice, long[] sent, CancellationToken hangUp)
    {
        double[] roundTrips = [.. sent.Select(_ => double.PositiveInfinity)];
        byte[] buffer = new byte[2 * PacketBytes];
        try
        {
            while (double.IsInfinity(roundTrips[^1]))
            {
                int number = BitConverter.ToInt32(buffer, await voice.ReceiveAsync(buffer, hangUp) - sizeof(int));
                roundTrips[number] = Stopwatch.GetElapsedTime(sent[number]).TotalMilliseconds;
            }
        }
        catch (OperationCanceledException)
        {
            // The remaining packets count as lost.
        }

        return roundTrips;
    }

    private static async Task<IPEndPoint> ResolveAsync(VirtualHost host)
    {
        string answer = await host.SucceedsAsync(() => host.RunAsync("getent", "ahostsv4", Names.Ipv4Site), "the echo's name resolves");
        return new IPEndPoint(IPAddress.Parse(answer.Split(' ')[0]), MockInternet.EchoPort);
    }

    // RFC 1928, section 7. The association lasts as long as the connection.
    private static async Task<IPEndPoint> AssociateAsync(Socket control, int port)
    {
        await control.ConnectAsync(IPAddress.Loopback, port);
        await using var stream = new NetworkStream(control);
        byte[] reply = new byte[10];
        await stream.WriteAsync((byte[])[5, 1, 0]);
        await stream.ReadExactlyAsync(reply.AsMemory(0, 2));
        await stream.WriteAsync((byte[])[5, 3, 0, 1, 0, 0, 0, 0, 0, 0]);
        await stream.ReadExactlyAsync(reply);
        return reply is [5, 0, 0, 1, ..]
            ? new IPEndPoint(IPAddress.Loopback, BinaryPrimitives.ReadUInt16BigEndian(reply.AsSpan(8)))
            : throw new DemoException($"The SOCKS proxy refuses UDP: {Convert.ToHexString(reply)}");
    }
}
