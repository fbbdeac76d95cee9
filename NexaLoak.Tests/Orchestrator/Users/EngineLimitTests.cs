using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Limits with real engines and nginx, compared with what <see cref="InboundLimits"/> says about them.</summary>
[Parallelizable(ParallelScope.All)]
[UnsupportedOSPlatform("windows")]
[Slow]
[Long]
public sealed class EngineLimitTests
{
    private const string Vision = "xtls-rprx-vision";
    private const string Public = """ "listen": "${address}", "port": <port> """;
    private const string Local = """ "listen": "127.0.0.1", "port": <inner> """;
    private const string Unix = """ "listen": "<folder>/inner.sock" """;
    private const string WebSocket = """ "network": "ws", "wsSettings": { "path": "/w" } """;
    private const string Xhttp = """ "network": "xhttp", "xhttpSettings": { "path": "/x" } """;
    private const string Trusting = """, "sockopt": { "trustedXForwardedFor": ["X-Forwarded-For"] } """;
    private const string Upgrade = "proxy_set_header Connection upgrade; ";
    private const string ForwardedFor = "proxy_set_header X-Forwarded-For $remote_addr; ";
    private const string ToPort = "proxy_pass http://127.0.0.1:<inner>;";

    private static readonly HashSet<(ulong, uint)> FirstDevice = [(1, DeviceKey.Of(1, IPAddress.Parse("127.0.11.1")))];

    private const string Reality = """
        "security": "reality", "realitySettings": {
          "target": "127.0.0.1:<target>", "serverNames": ["vpn.example.com"], "privateKey": "${file:reality.key}", "shortIds": ["01"]
        }
        """;

    private const string RealityClient = """
        "security": "reality",
        "realitySettings": { "serverName": "vpn.example.com", "fingerprint": "chrome", "publicKey": "<publicKey>", "shortId": "01" }
        """;

    [TestCase("V2Ray", Local, "<inner>")]
    [TestCase("V2Ray", Unix, "<folder>/inner.sock")]
    [TestCase("Xray", Local, "<inner>")]
    public async Task All_limits_hold_for_WebSocket_behind_a_fallback(string kind, string listen, string destination)
    {
        await using var engine = LimitedEngine.Of(Enum.Parse<EngineKind>(kind));
        string front = Inbound(Public, fallback: $$"""{ "path": "/w", "dest": "{{destination}}" }""");
        InboundLimits limits = await engine.StartAsync($"{front}, {Inbound(listen, WebSocket)}");

        Assert.That(limits, Is.EqualTo(new InboundLimits(null, null, null)));
        await ExpectAsync(engine, WebSocket, devices: 2);
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task All_limits_hold_for_Vision_and_for_XHTTP_behind_its_fallback(bool usesVision)
    {
        await using var engine = LimitedEngine.Of(EngineKind.Xray);
        string front = Inbound(Public, Reality, Vision, """{ "dest": "<folder>/inner.sock" }""");
        InboundLimits limits = await engine.StartAsync(
            usesVision ? $"{Inbound(Unix, Xhttp)}, {front}" : $"{front}, {Inbound(Unix, Xhttp)}"
        );

        Assert.That(limits, Is.EqualTo(new InboundLimits(null, null, null)));
        await ExpectAsync(engine, usesVision ? RealityClient : $"{Xhttp}, {RealityClient}", devices: 2, usesVision ? Vision : "");
    }

    [Test]
    public async Task A_fallback_that_must_not_pass_the_address_hides_the_devices()
    {
        await using var engine = LimitedEngine.Of(EngineKind.V2Ray);
        string front = Inbound(Public, fallback: """{ "path": "/w", "dest": <inner>, "xver": 0 }""");
        InboundLimits limits = await engine.StartAsync($"{front}, {Inbound(Local, WebSocket)}");

        Assert.That((limits.Quota, limits.Devices is null, limits.Disconnect), Is.EqualTo(((string?)null, false, (string?)null)));
        await ExpectAsync(engine, WebSocket, devices: 1);
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Users_with_the_same_forwarded_address_are_disconnected_separately(bool usesDataPlane)
    {
        const string Client = """ "network": "ws", "wsSettings": { "path": "/w", "headers": { "X-Forwarded-For": "192.0.2.7" } } """;
        await using var engine = LimitedEngine.Of(EngineKind.V2Ray, usesDataPlane);
        await engine.StartAsync(Inbound(Public, WebSocket));

        await ExpectAsync(engine, Client, devices: 1);
    }

    [TestCase("V2Ray", WebSocket, Upgrade + ForwardedFor, 2)]
    [TestCase("Xray", WebSocket + Trusting, Upgrade + ForwardedFor, 2)]
    [TestCase("Xray", WebSocket, Upgrade, 1)]
    [TestCase("Xray", Xhttp + Trusting, ForwardedFor, 2)]
    [TestCase("Xray", Xhttp, "", 1)]
    public async Task Users_behind_nginx_are_disconnected(string kind, string stream, string headers, int devices)
    {
        await using var engine = LimitedEngine.Of(Enum.Parse<EngineKind>(kind));
        await engine.StartHttpProxyAsync(headers + ToPort);
        InboundLimits limits = await engine.StartAsync(Inbound(Local, stream));

        Assert.That(limits.Devices?.Contains("miscounted", StringComparison.Ordinal) == true, Is.EqualTo(devices == 1));
        await ExpectAsync(engine, stream, devices);
    }

    [TestCase("V2Ray", true)]
    [TestCase("Xray", true)]
    [TestCase("Xray", false)]
    public async Task Behind_a_TCP_proxy_devices_need_the_PROXY_protocol(string kind, bool sendsHeader)
    {
        await using var engine = LimitedEngine.Of(Enum.Parse<EngineKind>(kind));
        await engine.StartTcpProxyAsync(sendsHeader);
        InboundLimits limits = await engine.StartAsync(
            Inbound(Local, sendsHeader ? """ "tcpSettings": { "acceptProxyProtocol": true } """ : "")
        );

        Assert.That((limits.Devices is null, limits.Disconnect is null), Is.EqualTo((sendsHeader, !sendsHeader)));
        await ExpectAsync(engine, "", devices: sendsHeader ? 2 : 1);
    }

    [TestCase("V2Ray", false)]
    [TestCase("Xray", true)]
    public async Task A_refused_device_loses_its_new_connections_and_its_neighbor_does_not(string kind, bool usesDataPlane)
    {
        await using var engine = LimitedEngine.Of(Enum.Parse<EngineKind>(kind), usesDataPlane);
        await engine.StartAsync(Inbound(Public));
        Stream neighbor = await engine.ConnectAsync(2, 11, "");
        int client = await engine.StartClientAsync(1, 11, "");
        await Eventually.HoldsAsync(() => StaysOpenAsync(client), "the device gets through");

        engine.Sessions.Refuse(FirstDevice);
        await using Stream? later = await SizedReplies.TryConnectAsync(client);
        await Eventually.HoldsAsync(async () => later is null || !await SizedReplies.TryGetAsync(later), "a new connection ends");
        Assert.That(await SizedReplies.TryGetAsync(neighbor), Is.True);

        engine.Sessions.Refuse(new HashSet<(ulong, uint)>());
        Assert.That(await StaysOpenAsync(client), Is.True);
    }

    [TestCase(LimitedEngine.Address, LimitedEngine.Address, false)]
    [TestCase("0.0.0.0", LimitedEngine.Address, true)]
    public async Task A_Shadowsocks_UDP_session_ends_with_its_users_access(string listen, string server, bool usesDataPlane)
    {
        using var site = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        await using var engine = LimitedEngine.Of(EngineKind.Xray, usesDataPlane);
        InboundLimits limits = await engine.StartAsync(
            $$"""
            {
              "listen": "{{listen}}", "port": <port>, "protocol": "shadowsocks",
              "settings": { "clients": [{ "password": "${user}", "method": "aes-128-gcm" }], "network": "tcp,udp" }
            }
            """,
            ((IPEndPoint)site.Client.LocalEndPoint!).Port
        );
        using UdpClient first = await engine.CallAsync(1, server),
            other = await engine.CallAsync(2, server);
        await Eventually.Holds(
            () => Arrivals(site, (first, 1), (other, 2)).Distinct().Count() == 2 && engine.DevicesOf(1) == 1,
            "both call"
        );

        int inRow = 0;
        await Eventually.Holds(
            () =>
            {
                engine.Revoke(1);
                byte[] arrived = Arrivals(site, (first, 1), (other, 2));
                inRow = arrived.Contains((byte)1) ? 0 : inRow + arrived.Length;
                return inRow >= 100;
            },
            "only the other user's packets arrive"
        );
        Assert.That(limits, Is.EqualTo(new InboundLimits(null, null, null)));
    }

    [TestCase("V2Ray", """ "network": "kcp" """)]
    [TestCase("V2Ray", """ "network": "quic" """)]
    [TestCase("Xray", """ "network": "kcp" """)]
    public async Task A_connection_over_a_UDP_transport_ends_with_its_users_access(string kind, string stream)
    {
        await using var engine = LimitedEngine.Of(Enum.Parse<EngineKind>(kind));
        InboundLimits limits = await engine.StartAsync(Inbound(Public, stream));
        Stream connection = await engine.ConnectAsync(1, 1, stream);
        Stream other = await engine.ConnectAsync(2, 1, stream);

        // The client notices only after its own timeout.
        await Eventually.HoldsAsync(
            async () =>
            {
                engine.Revoke(1);
                Task<bool> request = SizedReplies.TryGetAsync(connection);
                while (!request.IsCompleted)
                {
                    engine.Revoke(1);
                    Assert.That(await SizedReplies.TryGetAsync(other), Is.True);
                    await ((Task)request).WaitAsync(DevicePresence.Interval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }

                return !await request;
            },
            "the user is disconnected"
        );
        Assert.That((limits.Quota, limits.Disconnect), Is.EqualTo(((string?)null, (string?)null)));
    }

    [Test]
    public async Task A_connection_to_a_Unix_socket_is_counted_but_continues()
    {
        await using var engine = LimitedEngine.Of(EngineKind.V2Ray);
        await engine.StartHttpProxyAsync(Upgrade + "proxy_pass http://unix:<folder>/inner.sock;");
        InboundLimits limits = await engine.StartAsync(Inbound(Unix, WebSocket));
        Stream connection = await engine.ConnectAsync(1, 1, WebSocket);
        await Eventually.HoldsAsync(async () => await engine.CountAsync() > 0, "the traffic is counted");

        engine.Revoke(1);

        Assert.That(await SizedReplies.TryGetAsync(connection), Is.True);
        Assert.That(engine.DevicesOf(1), Is.Zero);
        Assert.That((string?[])[limits.Quota, limits.Devices, limits.Disconnect], Has.None.Null);
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task An_open_Vision_download_is_counted_once_across_restarts(bool usesDataPlane)
    {
        const int Bytes = 16 << 20;
        await using var engine = LimitedEngine.Of(EngineKind.Xray, usesDataPlane);
        await engine.StartAsync(Inbound(Public, Reality, Vision));
        Stream connection = await engine.ConnectAsync(1, 11, RealityClient, Vision);

        Assert.That(await SizedReplies.TryGetAsync(connection, Bytes), Is.True);
        Assert.That(await engine.CountAsync(), Is.EqualTo(Bytes).Within(1).Percent);

        await (usesDataPlane ? engine.AdoptAsync() : Task.CompletedTask);
        Assert.That(await SizedReplies.TryGetAsync(connection, Bytes), Is.True);
        await engine.RestartAsync();
        Assert.That(await engine.CountAsync(), Is.EqualTo(2 * Bytes).Within(1).Percent);
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task A_spliced_download_is_charged_while_it_is_open_and_not_again_when_it_ends(bool usesDataPlane)
    {
        const int Bytes = 16 << 20;
        await using var engine = LimitedEngine.Of(EngineKind.Xray, usesDataPlane);
        await engine.StartAsync(Inbound(Public, Reality, Vision));
        Stream connection = await engine.ConnectAsync(1, 11, RealityClient, Vision);
        await Eventually.Holds(() => engine.DevicesOf(1) == 1, "the connection is logged");

        Assert.That(await SizedReplies.TryGetAsync(connection, Bytes), Is.True);
        Assert.That(await engine.CountAsync(), Is.EqualTo(Bytes).Within(1).Percent);
        Assert.That(await engine.CountedByEngineAsync(), Is.LessThan(Bytes / 2), "the download is spliced");

        await (usesDataPlane ? engine.AdoptAsync() : Task.CompletedTask);
        await connection.DisposeAsync();
        await Eventually.HoldsAsync(async () => await engine.CountedByEngineAsync() >= Bytes, "the engine counts the download");
        Assert.That(await engine.CountAsync(), Is.EqualTo(await engine.CountedByEngineAsync()));
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Downloads_between_readings_are_charged_while_a_spliced_one_stays_open(bool usesDataPlane)
    {
        const int Long = 32 << 20;
        const int Short = 8 << 20;
        await using var engine = LimitedEngine.Of(EngineKind.Xray, usesDataPlane);
        await engine.StartAsync(Inbound(Public, Reality, Vision));
        Stream open = await engine.ConnectAsync(1, 11, RealityClient, Vision);
        await Eventually.Holds(() => engine.DevicesOf(1) == 1, "the connection is logged");
        Assert.That(await SizedReplies.TryGetAsync(open, Long), Is.True);
        await engine.CountAsync();
        long countedBefore = await engine.CountedByEngineAsync();
        await (usesDataPlane ? engine.AdoptAsync() : Task.CompletedTask);

        Stream other = await engine.ConnectAsync(1, 11, RealityClient, Vision);
        Assert.That(await SizedReplies.TryGetAsync(other, Short), Is.True);
        await other.DisposeAsync();
        await Eventually.HoldsAsync(async () => await engine.CountedByEngineAsync() >= countedBefore + Short, "the engine counts it");

        Assert.That(await engine.CountAsync(), Is.EqualTo(Long + Short).Within(4).Percent);
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task A_restart_charges_an_open_download_that_other_traffic_has_hidden(bool usesDataPlane)
    {
        const int Bytes = 8 << 20;
        await using var engine = LimitedEngine.Of(EngineKind.Xray, usesDataPlane);
        await engine.StartAsync(Inbound(Public, Reality, Vision));
        Stream open = await engine.ConnectAsync(1, 11, RealityClient, Vision);
        Stream other = await engine.ConnectAsync(1, 11, RealityClient, Vision);
        Assert.That(await SizedReplies.TryGetAsync(open, Bytes) && await SizedReplies.TryGetAsync(other, Bytes), Is.True);
        await other.DisposeAsync();
        await Eventually.HoldsAsync(async () => await engine.CountedByEngineAsync() >= Bytes, "the engine counts the closed one");

        await engine.RestartAsync();

        Assert.That(await engine.CountAsync(), Is.EqualTo(2 * Bytes).Within(1).Percent);
    }

    // User 1 connects from two addresses and user 2 from a third. Then the first device is refused, and then user 1 loses access.
    private static async Task ExpectAsync(LimitedEngine engine, string client, int devices, string flow = "")
    {
        Stream first = await engine.ConnectAsync(1, 11, client, flow);
        await Eventually.Holds(() => engine.DevicesOf(1) == 1, "the first device is counted");
        Stream second = await engine.ConnectAsync(1, 12, client, flow);
        await Eventually.Holds(() => engine.DevicesOf(1) == devices, "the second device is counted");
        Stream other = await engine.ConnectAsync(2, 13, client, flow);
        await Eventually.Holds(() => engine.DevicesOf(2) == 1, "the other user is counted");
        Assert.That(engine.DevicesOf(1), Is.EqualTo(devices));

        if (devices == 2)
        {
            engine.Sessions.Refuse(FirstDevice);
            await Eventually.HoldsAsync(async () => !await SizedReplies.TryGetAsync(first), "the refused device is disconnected");
            Assert.That(await SizedReplies.TryGetAsync(second), Is.True);
        }

        engine.Revoke(1);
        await Eventually.HoldsAsync(
            async () => !await SizedReplies.TryGetAsync(first) && !await SizedReplies.TryGetAsync(second),
            "the user is disconnected"
        );
        Assert.That(await SizedReplies.TryGetAsync(other), Is.True);
    }

    private static async Task<bool> StaysOpenAsync(int client)
    {
        await using Stream? connection = await SizedReplies.TryConnectAsync(client);
        return connection is not null && await SizedReplies.TryGetAsync(connection);
    }

    // Sends a packet from each caller, and returns the marks of the packets that have reached the site since the last call.
    internal static byte[] Arrivals(UdpClient site, params (UdpClient Socket, byte Mark)[] callers)
    {
        List<byte> marks = [];
        for (IPEndPoint? sender = null; site.Available > 0; )
        {
            marks.AddRange(site.Receive(ref sender));
        }

        Array.ForEach(callers, caller => caller.Socket.Client.Send([caller.Mark], SocketFlags.None, out _));
        return [.. marks];
    }

    private static string Inbound(string listen, string stream = "", string flow = "", string fallback = "") =>
        $$"""
            {
              {{listen}}, "protocol": "vless", "streamSettings": { {{stream}} },
              "settings": {
                "clients": [{ "id": "${user}", "flow": "{{flow}}" }], "decryption": "none"
                {{(fallback.Length > 0 ? $", \"fallbacks\": [{fallback}]" : "")}}
              }
            }
            """;
}
