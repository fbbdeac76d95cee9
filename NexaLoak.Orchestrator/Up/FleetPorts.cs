namespace NexaLoak.Orchestrator.Up;

/// <summary>The TCP ports of a fleet that <c>nexaloak up</c> creates: the defaults. The presets work with only the VPN port.</summary>
internal static class FleetPorts
{
    public const int Vpn = 443;
    public const int Raft = 7400;
    public const int Fleet = 7401;
    public const int Api = 7480;

    /// <summary>The ports that other machines connect to.</summary>
    public static IReadOnlyList<int> Public(int vpn) => [vpn, Raft, Fleet];
}
