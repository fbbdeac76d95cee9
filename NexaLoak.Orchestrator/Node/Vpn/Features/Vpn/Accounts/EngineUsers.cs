using System.Net;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Accounts;

/// <summary>Changes and lists the users of an engine that runs.</summary>
internal sealed class EngineUsers : IEngineUsers
{
    public static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    private static readonly Method<OnlineUsersRequest, OnlineUsersResponse> ListOnline = new(
        MethodType.Unary,
        "xray.app.stats.command.StatsService",
        "GetUsersStats",
        Marshallers.Create(request => request.ToByteArray(), OnlineUsersRequest.Parser.ParseFrom),
        Marshallers.Create(response => response.ToByteArray(), OnlineUsersResponse.Parser.ParseFrom));

    private readonly GrpcChannel _channel;
    private readonly HandlerService.HandlerServiceClient _client;
    private readonly string _types;

    /// <param name="kind">Which engine it is.</param>
    /// <param name="socket">The socket that its configuration opens for this.</param>
    public EngineUsers(EngineKind kind, string socket)
    {
        _types = kind is EngineKind.Xray ? "xray." : "v2ray.core.";
        _channel = GrpcChannel.ForAddress("http://engine", new GrpcChannelOptions
        {
            HttpHandler = LocalSocket.HandlerFor(socket), DisposeHttpClient = true, MaxReceiveMessageSize = null,
        });
        _client = new HandlerService.HandlerServiceClient(_channel);
    }

    /// <inheritdoc/>
    public async Task ApplyAsync(UserChange change, TimeSpan timeout, CancellationToken cancellationToken)
    {
        // Xray would list a Shadowsocks user twice, and a removal would leave one.
        if (change.Seat is { Protocol: "shadowsocks", Cipher2022: "" })
        {
            await ApplyAsync(change with { Seat = null }, timeout, cancellationToken);
        }

        TypedMessage operation = change.Seat is { } seat
            ? Typed("app.proxyman.command.AddUserOperation", new AddUserOperation { User = Describe(change, seat) })
            : Typed("app.proxyman.command.RemoveUserOperation", new RemoveUserOperation { Email = change.Label });
        try
        {
            var request = new AlterInboundRequest { Tag = change.Inbound, Operation = operation };
            await _client.AlterInboundAsync(request, deadline: DateTime.UtcNow + timeout, cancellationToken: cancellationToken);
        }
        catch (RpcException refusal) when (refusal.Status.Detail.Contains(change.Seat is null ? "not found" : "already exists", StringComparison.OrdinalIgnoreCase))
        {
            // It is as it should be.
        }
    }

    /// <summary>The fleet's users who have open requests; none if the engine is not running, or is too old to list them.</summary>
    /// <exception cref="RpcException">The engine does not answer.</exception>
    public async Task<IReadOnlyList<OnlineUser>> ListOnlineAsync(CancellationToken cancellationToken)
    {
        try
        {
            var options = new CallOptions(deadline: DateTime.UtcNow + CallTimeout, cancellationToken: cancellationToken);
            OnlineUsersResponse online = await _channel.CreateCallInvoker().AsyncUnaryCall(ListOnline, null, options, new());
            return
            [
                .. from user in online.Users
                   where FleetUsers.NumberIn(user.Email) > 0
                   from source in user.Ips
                   let address = IPAddress.TryParse(source.Ip, out IPAddress? parsed) ? parsed : null
                   where address is not null
                   select new OnlineUser(user.Email, address),
            ];
        }
        catch (RpcException error) when (error.StatusCode is StatusCode.Unavailable or StatusCode.Unimplemented)
        {
            return [];
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _channel.Dispose();

    private EngineUser Describe(UserChange change, UserSeat seat)
    {
        string flow = seat.Client.Text("flow") ?? "";
        TypedMessage account = seat.Protocol switch
        {
            "vmess" => Typed("proxy.vmess.Account", new VmessAccount { Id = change.Id, AlterId = Number(seat.Client["alterId"]) }),
            "trojan" => Typed("proxy.trojan.Account", new TrojanAccount { Password = change.Id, Flow = flow }),
            "vless" => Typed("proxy.vless.Account", new VlessAccount { Id = change.Id, Flow = flow, Encryption = "none" }),
            "hysteria" => Typed("proxy.hysteria.account.Account", new HysteriaAccount { Auth = change.Id }),
            "shadowsocks" when seat.Cipher2022.Length > 0 =>
                Typed("proxy.shadowsocks_2022.Account", new Shadowsocks2022Account { Key = change.Id }),
            "shadowsocks" when CipherOf(seat) is { } cipher =>
                Typed("proxy.shadowsocks.Account", new ShadowsocksAccount { Password = change.Id, CipherType = cipher }),

            // An account of the wrong type crashes Xray.
            _ => throw new RpcException(new Status(StatusCode.Unimplemented, $"the inbound {seat.Inbound} has an unsupported protocol")),
        };
        return new EngineUser { Email = change.Label, Level = Number(seat.Client["level"]), Account = account };
    }

    private TypedMessage Typed(string type, IMessage message) => new() { Type = _types + type, Value = message.ToByteString() };

    private static uint Number(JsonNode? node) => node is JsonValue value && value.TryGetValue(out uint number) ? number : 0;

    private static ShadowsocksCipher? CipherOf(UserSeat seat) => ShadowsocksCiphers.NameOf(seat.Client.Text("method")) switch
    {
        "aes-128-gcm" => ShadowsocksCipher.Aes128Gcm,
        "aes-256-gcm" => ShadowsocksCipher.Aes256Gcm,
        "chacha20-ietf-poly1305" => ShadowsocksCipher.Chacha20Poly1305,
        "xchacha20-ietf-poly1305" => ShadowsocksCipher.Xchacha20Poly1305,
        _ => null,
    };
}
