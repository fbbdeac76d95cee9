using System.Net.Sockets;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>The link that a path gives to a group. The inbound may accept more ports, SNIs and short IDs than the link has.</summary>
/// <param name="Inbound">The inbound's name.</param>
/// <param name="Group">The group; empty for all users.</param>
/// <param name="Server">The link, without a credential; <c>null</c> if there is none.</param>
/// <param name="Refusal">Why there is none.</param>
internal sealed record OfferedLink(string Inbound, string Group, ClientServer? Server, string? Refusal)
{
    /// <summary>The path, as the config has it.</summary>
    public ClientPath Path { get; private init; } = ClientPath.Default;

    /// <summary>The path's position in the inbound's list, from 1.</summary>
    public int Number => Path.Number;

    /// <summary>Whether its public listener is bound to one IPv4 address.</summary>
    public bool IsIpv4Only { get; private init; }

    private PortRange[] Ports { get; init; } = [];

    private IReadOnlyList<string> ServerNames { get; init; } = [];

    private IReadOnlyList<string> ShortIds { get; init; } = [];

    /// <summary>For each path of an inbound that has the fleet's users, one link for each client that stands for them.</summary>
    public static IEnumerable<OfferedLink[]> In(Inbound inbound, InboundParser parser) =>
        ClientPath
            .Of(inbound)
            .Select(path => inbound.Seats.Select(seat => Of(inbound, seat, path, parser)).ToArray())
            .Where(links => links.Length > 0);

    /// <summary>The link with each other port, SNI and short ID that the inbound accepts, except for some names.</summary>
    public IEnumerable<OfferedLink> Alternatives(IEnumerable<string> names) =>
        Ports
            .SelectMany(range => (ClientServer[])[Server! with { Port = range.First }, Server with { Port = range.Last }])
            .Concat(ServerNames.Except(names).Select(name => Server! with { ServerName = name }))
            .Concat(ShortIds.Select(id => Server! with { ShortId = id }))
            .Select(server => this with { Server = server });

    /// <summary>Why the inbound rejects a client with another link; <c>null</c> if it accepts it. The text quotes no secret.</summary>
    /// <param name="held">That link.</param>
    /// <param name="names">The fleet's names, which all lead to the servers and are in their certificate.</param>
    public string? WhyRejected(ClientServer held, IReadOnlyList<string> names) =>
        Server is null ? $"it has no link, because {Refusal}"
        : DifferenceFrom(held, names) is { } changed ? $"its {changed} changes"
        : null;

    /// <summary>The first setting for which an inbound that has a link rejects another one; <c>null</c> for none.</summary>
    public string? DifferenceFrom(ClientServer held, IReadOnlyList<string> names)
    {
        ClientServer own = Server!;
        bool isXhttp = own.Network == "xhttp";
        bool acceptsAnyMode = own.Network == "grpc" || (isXhttp && own.Mode is "" or "auto");
        return (held.Protocol, held.Cipher, held.AlterId) != (own.Protocol, own.Cipher, own.AlterId) ? "protocol"
            : held.HasFixedHost != own.HasFixedHost || !IsSameName(held.Host, own.Host) ? "address"
            : held.Port != own.Port && !Ports.Any(range => range.Contains(held.Port)) ? "port"
            : (held.Network, held.IsDatagram, held.HeaderType) != (own.Network, own.IsDatagram, own.HeaderType) ? "transport"
            : (held.Security, held.Encryption) != (own.Security, own.Encryption) ? "security"
            : held.Flow != own.Flow ? "flow"
            : !(own.Security == "reality" ? ServerNames.Contains(held.ServerName) : IsSameName(held.ServerName, own.ServerName)) ? "SNI"
            : held.ServerKey != own.ServerKey ? "server key"
            : held.PublicKey != own.PublicKey ? "REALITY key"
            : held.ShortId != own.ShortId && !ShortIds.Contains(held.ShortId) ? "short ID"
            : PathOf(held) != PathOf(own) || held.ServiceName != own.ServiceName ? "path"
            : own.RequestHost.Length > 0 && held.RequestHost != own.RequestHost ? "Host header"
            : held.Alpn.Count > 0 && own.Alpn.Count > 0 && !held.Alpn.Intersect(own.Alpn).Any() ? "ALPN"
            : held.Mode != own.Mode && !acceptsAnyMode ? "mode"
            : held.SalamanderPassword != own.SalamanderPassword ? "obfuscation"
            : (held.Seed, held.FinalMask, held.Extra) != (own.Seed, own.FinalMask, own.Extra) ? "transport configuration"
            : null;

        bool IsSameName(string one, string other) => one == other || (names.Contains(one) && names.Contains(other));
        string PathOf(ClientServer link) => isXhttp ? link.BarePath.Trim('/') : link.BarePath.TrimStart('/');
    }

    private static OfferedLink Of(Inbound inbound, JsonObject seat, ClientPath path, InboundParser parser)
    {
        (ClientServer? server, string? refusal) = parser.ForApp(inbound, seat, id: "", path);
        Inbound listener = server is null ? inbound : parser.Route(inbound, seat, id: "", path).Listener;

        // REALITY's names and short IDs do not apply to the TLS inbound that is its target.
        JsonObject? reality = server?.Security == "reality" ? inbound.Reality ?? listener.Reality : null;
        return new OfferedLink(inbound.Name, UserSeat.GroupOf(seat)!, server, refusal)
        {
            Path = path,
            IsIpv4Only =
                server is not { IsProxied: true }
                && listener.Listener is { Address.AddressFamily: AddressFamily.InterNetwork, IsAny: false },
            Ports = server is not { IsProxied: true } ? listener.Ports : [],
            ServerNames = reality?.List("serverNames") ?? [],
            ShortIds = reality?.List("shortIds") ?? [],
        };
    }
}
