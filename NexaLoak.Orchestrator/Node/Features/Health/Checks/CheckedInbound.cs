using System.Net;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>How a client connects to one inbound.</summary>
/// <param name="Name">The inbound's tag, or its protocol and port.</param>
/// <param name="EndPoint">Where it listens, or the inbound whose fallback leads to it.</param>
/// <param name="Outbound">The client's outbound, without a tag and without a way to trust the certificate.</param>
internal sealed record CheckedInbound(string Name, IPEndPoint EndPoint, JsonObject Outbound)
{
    /// <summary>The name in the TLS or REALITY handshake; <c>null</c> if there is no such handshake.</summary>
    public string? ServerName { get; init; }

    /// <summary>The site whose handshake REALITY borrows; <c>null</c> without REALITY.</summary>
    public string? RealityTarget { get; init; }

    /// <summary>Whether the transport runs over UDP, so that only the engine can do the handshake.</summary>
    public bool IsDatagram { get; init; }

    /// <summary>The items of the listener's <c>certificates</c>, which stand in for a handshake over UDP.</summary>
    public IReadOnlyList<JsonObject> Certificates { get; init; } = [];

    /// <summary>Whether users have other inbounds to use first, so that a failure of this one only raises an alert.</summary>
    public bool IsReserve { get; init; }

    /// <summary>Whether it is one of the <see cref="PublishedPaths"/>, and not the inbound's own port and settings.</summary>
    public bool IsPath { get; init; }

    /// <summary>The ID of a path after its inbound's first; otherwise <c>null</c>.</summary>
    public string? PathId { get; init; }

    /// <summary>Whether the port may exist only on a NAT router, so that a refused connection proves nothing.</summary>
    public bool MayBeTranslated { get; init; }
}
