using System.Net;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Joining;

/// <summary>How a server wants to join.</summary>
/// <param name="Name">The name that it wants; empty to be given one.</param>
/// <param name="Address">The address to call from, which becomes its own; <c>null</c> for whichever the system takes.</param>
/// <param name="VpnPort">TCP port of its VPN service; 0 for that of the others.</param>
/// <param name="Country">Where it stands.</param>
/// <param name="Provider">Who rents it out.</param>
internal sealed record JoinWish(string Name, IPAddress? Address, int VpnPort, string Country, string Provider)
{
    /// <summary>Whether it can't be reached from outside.</summary>
    public bool IsBehindNat { get; init; }
}
