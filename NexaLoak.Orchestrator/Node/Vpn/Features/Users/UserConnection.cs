using System.Net;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>A connection as the access log names it.</summary>
/// <param name="Label">What the engine knows the user by; empty for a client that is not one of the fleet's users.</param>
/// <param name="Client">Its source. The port is 0 if the engine took the address from <c>X-Forwarded-For</c>.</param>
internal sealed record UserConnection(string Label, IPEndPoint Client);
