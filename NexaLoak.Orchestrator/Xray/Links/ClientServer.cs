using System.Buffers.Text;
using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using Org.BouncyCastle.Crypto.Parameters;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>All that a phone app has to know to connect one user to one inbound.</summary>
internal sealed record ClientServer
{
    /// <summary>What the app shows. It remembers a choice by it.</summary>
    public required string Title { get; init; }

    /// <summary>VLESS, VMess, Trojan, Shadowsocks or Hysteria (which is Hysteria2), in lower case.</summary>
    public required string Protocol { get; init; }

    /// <summary>Name or address to connect to.</summary>
    public required string Host { get; init; }

    /// <summary>Whether the operator has set <see cref="Host"/>, so that no other address of the server may replace it.</summary>
    public bool HasFixedHost { get; init; }

    /// <summary>The path of the VPN config that the entry comes from.</summary>
    public ClientPath Source { get; init; } = ClientPath.Default;

    /// <summary>Whether the operator's proxy or CDN stands in front of the engine.</summary>
    public bool IsProxied { get; init; }

    /// <summary>Whether <see cref="Host"/> is an entry server.</summary>
    public bool IsEntryServer { get; init; }

    /// <summary>Whether <see cref="Host"/> is a name of the fleet, which leads to any of its servers, or to any in a country.</summary>
    public bool IsByName { get; init; }

    /// <summary>Whether apps are to use the entry only when the others fail.</summary>
    public bool IsReserve { get; init; }

    /// <summary>The name under which users choose the server; empty if the entry leads to any server.</summary>
    public string Location { get; init; } = "";

    /// <summary>Whether it only serves users who have chosen its <see cref="Location"/>, and is no member of <c>auto</c>.</summary>
    public bool IsOnlyForLocation { get; init; }

    /// <summary>Whether <see cref="Host"/> is an IPv6 address.</summary>
    public bool IsIpv6 => Host.Contains(':', StringComparison.Ordinal);

    /// <summary>Whether the server is known to reach sites over IPv6.</summary>
    public bool ReachesIpv6 { get; init; }

    /// <summary>Port to connect to.</summary>
    public required int Port { get; init; }

    /// <summary>The user's UUID or password for the protocol.</summary>
    public required string Id { get; init; }

    /// <summary>Which of a user's <see cref="ProtocolCredentials"/> that is.</summary>
    public string CredentialKind => ServerKey.Length > 0 ? ProtocolCredentials.Shadowsocks2022 : Protocol;

    /// <summary>Of Shadowsocks 2022: the key that the inbound's users share; empty for none.</summary>
    public string ServerKey { get; init; } = "";

    /// <summary><see cref="Id"/> as an app needs it.</summary>
    public string Secret => ServerKey.Length > 0 ? $"{ServerKey}:{Shadowsocks2022.KeyOf(Id, Cipher)}" : Id;

    /// <summary>Of VMess: 0 today.</summary>
    public uint AlterId { get; init; }

    /// <summary>Of VLESS and Trojan: how TLS within TLS is treated; empty for none.</summary>
    public string Flow { get; init; } = "";

    /// <summary>Whether a user's <see cref="LinkSettings"/> may turn Vision on.</summary>
    public bool AllowsVision { get; init; }

    /// <summary>Of VLESS: its own encryption, with public keys.</summary>
    public string Encryption { get; init; } = "none";

    /// <summary>Of Shadowsocks.</summary>
    public string Cipher { get; init; } = "";

    /// <summary>What carries it: <c>tcp</c>, <c>ws</c>, <c>grpc</c> and so on.</summary>
    public string Network { get; init; } = "tcp";

    /// <summary>Of WebSocket and its like: the path.</summary>
    public string Path { get; init; } = "";

    /// <summary>Of WebSocket and its like: the name in the request.</summary>
    public string RequestHost { get; init; } = "";

    /// <summary>Of gRPC: the service.</summary>
    public string ServiceName { get; init; } = "";

    /// <summary>Of TCP, mKCP and QUIC: the header that disguises it; empty for none.</summary>
    public string HeaderType { get; init; } = "";

    /// <summary>The seed of mKCP, or the key of QUIC.</summary>
    public string Seed { get; init; } = "";

    /// <summary>The mode of XHTTP or gRPC, or the cipher of QUIC; empty for the default.</summary>
    public string Mode { get; init; } = "";

    /// <summary>Of XHTTP: further settings as JSON; empty for none.</summary>
    public string Extra { get; init; } = "";

    /// <summary>Xray's <c>finalmask</c> as JSON; empty for none.</summary>
    public string FinalMask { get; init; } = "";

    /// <summary>Of Hysteria2: the password of its Salamander obfuscation, which hides the handshake; empty for none.</summary>
    public string SalamanderPassword { get; init; } = "";

    /// <summary><see cref="Path"/> without its query.</summary>
    public string BarePath => Path.Split('?')[0];

    /// <summary>The bytes of early data that <see cref="Path"/> asks for; 0 for none.</summary>
    public int EarlyData =>
        Path.Split("?ed=") is [var path, var bytes] && path == BarePath
        && int.TryParse(bytes, NumberStyles.None, CultureInfo.InvariantCulture, out int count) ? count : 0;

    /// <summary>Whether the transport runs over UDP.</summary>
    public bool IsDatagram => Transport.Named(Network).IsUdp || Alpn is ["h3"];

    /// <summary><c>none</c>, <c>tls</c> or <c>reality</c>.</summary>
    public string Security { get; init; } = "none";

    /// <summary>The name that TLS asks for.</summary>
    public string ServerName { get; init; } = "";

    /// <summary>Of REALITY: every name that the server accepts.</summary>
    public IReadOnlyList<string> AcceptedNames { get; init; } = [];

    /// <summary>What TLS offers to speak.</summary>
    public IReadOnlyList<string> Alpn { get; init; } = [];

    /// <summary>Of REALITY.</summary>
    public string PublicKey { get; init; } = "";

    /// <summary>Of REALITY.</summary>
    public string ShortId { get; init; } = "";

    /// <summary>Of REALITY: the oldest client version that the server admits; <c>null</c> for any.</summary>
    public Version? MinClientVersion { get; init; }

    /// <summary>Of REALITY: the newest one.</summary>
    public Version? MaxClientVersion { get; init; }

    /// <summary>Which browser the app's TLS is to look like.</summary>
    public string Fingerprint { get; init; } = Fingerprints.Default;

    /// <summary>The operator's choice of it; <c>null</c> if the fleet may choose.</summary>
    public string? ConfiguredFingerprint { get; init; }

    /// <summary>Whether the app imitates a browser at all, which it does only for TLS over TCP.</summary>
    public bool HasFingerprint => Security != "none" && !IsDatagram;

    /// <summary>How the app splits its handshake; <c>null</c> if it does not.</summary>
    public TlsFragment? Fragment { get; init; }

    /// <summary><see cref="FinalMask"/> with the <see cref="Fragment"/>, which only the client needs.</summary>
    public string ClientMask => Fragment?.AddTo(FinalMask) ?? FinalMask;

    /// <summary>Whether the app is to send all through one connection, where its form can say so.</summary>
    public bool IsSingle { get; init; }

    /// <summary>The entry with a user's own flow or cipher.</summary>
    public ClientServer With(LinkSettings settings) => Protocol switch
    {
        "vless" when settings.Flow.Length > 0 => this with { Flow = settings.FlowFor(Flow, AllowsVision) },
        "shadowsocks" when settings.Cipher.Length > 0 && ServerKey.Length == 0 => this with { Cipher = settings.Cipher },
        _ => this,
    };

    /// <summary>The entries for a user: one for each usable path of each inbound that admits the user.</summary>
    /// <param name="root">The operator's document, with the server's values in it.</param>
    /// <param name="user">The user.</param>
    /// <param name="address">The server's address.</param>
    /// <param name="domain">The service's domain, which TLS asks for.</param>
    /// <param name="title">What the app shows for the first one. The others have their tag or number behind it.</param>
    /// <param name="engine">The server's engine; <c>null</c> for the latest Xray.</param>
    public static IReadOnlyList<ClientServer> In(
        JsonObject root, FleetUser user, string address, string domain, string title, ServerEngine? engine = null)
    {
        var parser = new InboundParser(address, domain, engine ?? ServerEngine.LatestXray);
        var servers = new List<ClientServer>();
        foreach (Inbound inbound in root.Inbounds)
        {
            JsonObject? client = inbound.Seats.FirstOrDefault(seat => user.IsIn(UserSeat.GroupOf(seat)!));
            foreach (ClientPath path in client is null ? [] : ClientPath.Of(inbound))
            {
                if (parser.ForApp(inbound, client!, user.Id, path).Server?.With(user.LinkSettings) is { } server)
                {
                    string name = inbound.Tag.NullIfEmpty() ?? $"{servers.Count + 1}";
                    string numbered = servers.Count == 0 ? title : $"{title} {name}{(path.Number > 1 ? $" {path.Number}" : "")}";
                    string own = path.TitleAt(title, user.Name) ?? numbered;
                    servers.Add(server with { Id = user.CredentialFor(server.CredentialKind), Title = own });
                }
            }
        }

        return servers;
    }

    /// <summary>The public key for a REALITY private key.</summary>
    /// <exception cref="OperatorException">The private key is invalid.</exception>
    public static string PublicKeyOf(string privateKey)
    {
        try
        {
            return Base64Url.EncodeToString(new X25519PrivateKeyParameters(Base64Url.DecodeFromChars(privateKey)).GeneratePublicKey().GetEncoded());
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            throw new OperatorException(
                "The REALITY private key is invalid, so no link can be created. Generate one with 'xray x25519'.", error);
        }
    }
}
