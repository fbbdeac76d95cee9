using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>How a client gets to an inbound.</summary>
/// <param name="Server">The client's settings, without the listener's address and port.</param>
/// <param name="Listener">The inbound that accepts the connection: the same one, or one that forwards to it.</param>
/// <param name="Obstacle">Why an inbound that forwards to it cannot be used; <c>null</c> if there is no such reason.</param>
internal sealed record InboundRoute(ClientServer Server, Inbound Listener, string? Obstacle = null);
