using System.Net;

namespace NexaLoak.Orchestrator.Features.Vpn.Accounts;

/// <summary>A user who has open requests from an address, on any inbound, as the engine lists it.</summary>
/// <param name="Label">What the engine knows the user by.</param>
/// <param name="Address">The source of the requests.</param>
internal sealed record OnlineUser(string Label, IPAddress Address);
