using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Accounts;

/// <summary>One user gets into an inbound of a service that runs, or out of it.</summary>
/// <param name="Inbound">The inbound's tag.</param>
/// <param name="Label">What the engine knows the user by.</param>
/// <param name="Id">The UUID that lets the user in.</param>
/// <param name="Seat">What else the user has there; <c>null</c> for one who is let in no more.</param>
internal sealed record UserChange(string Inbound, string Label, string Id, UserSeat? Seat);
