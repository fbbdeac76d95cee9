using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NexaLoak.Benchmarks.Phones.Network;
using NexaLoak.Orchestrator.Demo.Emulators;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;

namespace NexaLoak.Benchmarks.Phones.Internet;

/// <summary>A router without a route out, and on it the sites, resolvers, a UDP echo and Cloudflare's API.</summary>
internal sealed class MockInternet : IAsyncDisposable
{
    /// <summary>The UDP port of the echo at <see cref="Names.Ipv4Site"/>.</summary>
    public const int EchoPort = 3478;

    private readonly VirtualHost _router;
    private readonly CloudflareEmulator _cloudflare;
    private readonly WebApplication _web;
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _udpServers = [];
    private int _pages;

    private MockInternet(VirtualHost router, CloudflareEmulator cloudflare)
    {
        (_router, _cloudflare, Resolver) = (router, cloudflare, new Resolver(cloudflare));

        // Each page has a new name, so that no cache hides a broken resolver.
        Carrier = new Carrier(
            router.Network,
            versions => versions == IpVersions.Ipv6 ? Names.CarrierResolverIpv6 : Names.CarrierResolverIpv4,
            Certificates.Trusted,
            () => $"https://page{Interlocked.Increment(ref _pages)}.{Names.Zone}/"
        );
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<IHostLifetime, EmbeddedHostLifetime>();
        builder.WebHost.UseKestrel(Listen);
        builder.WebHost.UseSockets(sockets => sockets.CreateBoundListenSocket = local => router.Network.Bind(local, SocketType.Stream));
        _web = builder.Build();
        _web.Run(new Sites(Resolver).AnswerAsync);
    }

    public Carrier Carrier { get; }

    public Resolver Resolver { get; }

    public string CloudflareToken => _cloudflare.Token;

    public static async Task<MockInternet> StartAsync(string zone)
    {
        VirtualHost router = await VirtualHost.CreateAsync(Names.CarrierResolverIpv4, trusted: "");
        await router.Network.RunAsync(
            $"""
            sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
            for address in {Names.CloudflareApiAddress} {string.Join(
                ' ',
                Names.WebAddresses
            )}; do ip address add $address dev lo nodad; done
            """
        );
        var options = new CloudflareEmulatorOptions { ZoneName = zone };
        var internet = new MockInternet(router, await CloudflareEmulator.StartAsync(options, CancellationToken.None));
        internet._udpServers.Add(internet.ServeAsync(At(Names.AddressesOf(Names.Ipv4Site)[0], EchoPort), datagram => datagram));
        internet._udpServers.AddRange(Names.Resolvers.Select(address => internet.ServeAsync(At(address, 53), internet.Resolver.Answer)));
        await internet._web.StartAsync();
        return internet;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _web.DisposeAsync();
        await _cloudflare.DisposeAsync();
        await _router.DisposeAsync();
        await Task.WhenAll(_udpServers);
        _stop.Dispose();
    }

    private static IPEndPoint At(string address, int port) => new(IPAddress.Parse(address), port);

    private void Listen(KestrelServerOptions kestrel)
    {
        (kestrel.Limits.MinRequestBodyDataRate, kestrel.Limits.MinResponseDataRate) = (null, null);
        foreach (string address in Names.WebAddresses)
        {
            kestrel.Listen(At(address, 80));
            kestrel.Listen(At(address, 443), port => port.UseHttps(Certificates.Sites));
        }

        Array.ForEach(Names.Resolvers, address => kestrel.Listen(At(address, 53), port => port.Run(ResolveAsync)));
        kestrel.Listen(At(Names.CloudflareApiAddress, 443), port =>
        {
            port.Protocols = HttpProtocols.Http1;
            port.UseHttps(Certificates.Sites).Run(RelayToCloudflareAsync);
        });
    }

    private async Task ResolveAsync(ConnectionContext connection)
    {
        await using Stream input = connection.Transport.Input.AsStream();
        byte[] length = new byte[2];
        while (await input.ReadAtLeastAsync(length, length.Length, throwOnEndOfStream: false) == length.Length)
        {
            byte[] query = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
            await input.ReadExactlyAsync(query);
            byte[] answer = Resolver.Answer(query);
            BinaryPrimitives.WriteUInt16BigEndian(length, (ushort)answer.Length);
            await connection.Transport.Output.WriteAsync((byte[])[.. length, .. answer]);
        }
    }

    private async Task RelayToCloudflareAsync(ConnectionContext connection)
    {
        using var emulator = new TcpClient();
        await emulator.ConnectAsync(IPAddress.Loopback, _cloudflare.ApiBaseAddress.Port);
        NetworkStream stream = emulator.GetStream();
        await await Task.WhenAny(
            connection.Transport.Input.CopyToAsync(stream),
            stream.CopyToAsync(connection.Transport.Output.AsStream())
        );
    }

    private async Task ServeAsync(IPEndPoint local, Func<byte[], byte[]> answer)
    {
        using Socket socket = _router.Network.Bind(local, SocketType.Dgram);
        byte[] buffer = new byte[ushort.MaxValue];
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                SocketReceiveFromResult received = await socket.ReceiveFromAsync(buffer, local, _stop.Token);
                await socket.SendToAsync(answer(buffer[..received.ReceivedBytes]), received.RemoteEndPoint, _stop.Token);
            }
            catch (Exception error)
                when (error is OperationCanceledException or SocketException { SocketErrorCode: SocketError.NetworkUnreachable })
            {
                // The server stops, or the sender's line is gone.
            }
        }
    }
}
