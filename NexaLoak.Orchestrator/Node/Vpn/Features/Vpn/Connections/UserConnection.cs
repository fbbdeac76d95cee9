using System.Net;

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>A connection as the access log names it.</summary>
/// <param name="Label">What the engine knows the user by; empty for a client that is not one of the fleet's users.</param>
/// <param name="Client">Its source. The port is 0 if the engine took the address from <c>X-Forwarded-For</c>.</param>
internal sealed record UserConnection(string Label, IPEndPoint Client)
{
    /// <summary>The tag of its inbound; empty if it is not known. It is no part of the connection's identity.</summary>
    public string Inbound { get; init; } = "";

    public bool Equals(UserConnection? other) => Label == other?.Label && Client.Equals(other.Client);

    public override int GetHashCode() => HashCode.Combine(Label, Client);
}
