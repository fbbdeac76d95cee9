using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using NUnit.Framework;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Transport;

/// <summary>The HTTP/2 windows that the Raft port announces on the wire. They limit the bytes per round trip.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class FlowControlWindowTests
{
    private const int InitialWindow = 65_535;
    private const byte SettingsFrame = 4;
    private const byte WindowUpdateFrame = 8;
    private const byte WindowSetting = 4;

    [TestCase(null, 4 << 20, 4 << 20)]
    [TestCase(100_000, 100_000, 1 << 20)]
    public async Task The_windows_are_4_MiB_unless_the_application_has_set_one(int? configured, int streamWindow, int connectionWindow)
    {
        IPEndPoint endPoint = LoopbackPort.Reserve();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.Http2.InitialStreamWindowSize = configured ?? kestrel.Limits.Http2.InitialStreamWindowSize;
            kestrel.ListenRaft(endPoint, authentication: null);
        });
        await using WebApplication server = builder.Build();
        await server.StartAsync();
        using var client = new TcpClient();
        await client.ConnectAsync(endPoint);
        await client.GetStream().WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray());

        byte[] setting = (await ReadFrameAsync(client, SettingsFrame)).Chunk(6).Single(static setting => setting[1] == WindowSetting);
        byte[] update = await ReadFrameAsync(client, WindowUpdateFrame);
        Assert.That(BinaryPrimitives.ReadInt32BigEndian(setting.AsSpan(2)), Is.EqualTo(streamWindow));
        Assert.That(InitialWindow + BinaryPrimitives.ReadInt32BigEndian(update), Is.EqualTo(connectionWindow));
    }

    private static async Task<byte[]> ReadFrameAsync(TcpClient client, byte type)
    {
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        byte[] header = new byte[9];
        await client.GetStream().ReadExactlyAsync(header, timeout.Token);
        Assert.That(header[3], Is.EqualTo(type));
        byte[] payload = new byte[BinaryPrimitives.ReadInt32BigEndian(header) >> 8];
        await client.GetStream().ReadExactlyAsync(payload, timeout.Token);
        return payload;
    }
}
