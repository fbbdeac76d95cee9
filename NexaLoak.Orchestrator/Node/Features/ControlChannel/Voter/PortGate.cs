using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>
/// The gate of the Raft port and the fleet port. Only a caller that knows the fleet's CA sees the voter's certificate, which names the
/// product and the fleet.
/// </summary>
/// <param name="authority">The fleet's CA.</param>
/// <param name="members">The addresses of the voters in the node's configuration.</param>
/// <param name="fleet">The current state.</param>
internal sealed class PortGate(LinkAuthority authority, IReadOnlyList<IPAddress> members, Func<FleetData> fleet) : ITlsGate
{
    // Every version that knows this kind of command also sends the name to the Raft port.
    private const Command.KindOneofCase FirstKindWithGate = Command.KindOneofCase.ReportApplied;

    // Version e240c47 sends the CA's name itself, and its exit nodes may outlast the upgrade.
    private readonly string[] _names = [.. authority.Names.Select(SecretServerName.Of), .. authority.Names];

    /// <inheritdoc/>
    public string ServerName => _names[0];

    /// <summary>Whether the name proves that the caller knows the CA.</summary>
    public bool Knows(string serverName) => _names.Contains(serverName);

    /// <inheritdoc/>
    public bool Admits(string serverName, EndPoint? caller) => Knows(serverName) || (serverName.Length == 0 && MayBeOlderVoter(caller));

    // Older voters send no name to the Raft port, and NAT may hide their address. Until the upgrade is finished, one can be rolled back.
    // A node that has no state yet cannot know about an upgrade, and admits only the addresses that it was given.
    private bool MayBeOlderVoter(EndPoint? caller)
    {
        FleetData state = fleet();
        if (CommandKinds.IsEstablished(state))
        {
            return !CommandKinds.IsAgreed(state, FirstKindWithGate);
        }

        IPAddress? address = (caller as IPEndPoint)?.Address;
        address = address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address;
        return address is not null && (IPAddress.IsLoopback(address) || members.Contains(address));
    }
}
