using System.Net;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Locating;

/// <summary>This node's ports when it started.</summary>
/// <param name="Raft">Where the others reach its Raft port.</param>
/// <param name="Fleet">Where they reach its fleet port; <c>null</c> for none.</param>
/// <param name="Bound">The address at which a voter has bound both; <c>null</c> on an exit node.</param>
internal sealed record OwnPorts(IPEndPoint Raft, IPEndPoint? Fleet, IPAddress? Bound);
