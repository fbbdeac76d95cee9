using System.Globalization;

namespace NexaLoak.Orchestrator.Fleet.Membership.Nodes;

/// <summary>The address of a server in the fleet's private network, by its Raft id: so it is known to all before anybody has told it.</summary>
internal static class PrivateAddress
{
    /// <summary>The network that all of them are in.</summary>
    public const string Network = "10.77.0.0/16";

    /// <summary>The address, in dotted form.</summary>
    public static string Of(ulong raftId) => string.Create(CultureInfo.InvariantCulture, $"10.77.{raftId / 256 % 256}.{raftId % 256}");
}
