using NexaLoak.Orchestrator.Features;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>What the VPN service of a server is like.</summary>
internal sealed record ServedPort(bool IsTls, bool HasPage) : IServedPort;
