using System.Net;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A node's calls to other servers, apart from Raft.</summary>
internal sealed class ServerNetwork(World world, Server server)
    : IVoterClocks,
        IVoterObservers,
        IWayCheck,
        IIpv6Probe,
        IPackageSource,
        ILocalAddresses,
        IAddressVerifier,
        IPortIdentifier,
        IReserveProbe
{
    public IReadOnlyList<LocalAddress> Read() =>
        [
            .. (server.HasNat ? ["10.0.0.2"] : server.Addresses)
                .Append(server.Ipv6)
                .OfType<string>()
                .Select(address => new LocalAddress(IPAddress.Parse(address), HasGateway: true)),
        ];

    public Task<bool> AnswersAsync(FleetNode node, string address, CancellationToken cancellationToken) =>
        Task.FromResult(Reach(node, address) is not null);

    public Task<PortIdentity[]> IdentifyAsync(IReadOnlyList<IPEndPoint> ports, CancellationToken cancellationToken) =>
        Task.FromResult<PortIdentity[]>([.. ports.Select(port => Identify(port.Address.ToString()))]);

    public Task<bool> AnswersAsync(IPAddress address, ClientServer entry, CancellationToken cancellationToken) =>
        Task.FromResult(world.AnswersProbes(address.ToString()));

    public Task<ClockReading?[]> ReadAsync(CancellationToken cancellationToken) =>
        Task.FromResult<ClockReading?[]>([.. world.Log.Voters.Where(voter => voter != server).Select(ReadClock)]);

    /// <summary>An observer that fails does so for all voters.</summary>
    public Task<ObserveReply?> AskAsync(string voter, ObserveRequest request, CancellationToken cancellationToken) =>
        Task.FromResult<ObserveReply?>(null);

    public Task<bool> GetsThroughAsync(IPEndPoint place, CancellationToken cancellationToken) =>
        Task.FromResult(world.Routes(place.Address.ToString(), place.Port).Any());

    /// <summary>A server with a broken IPv6 route still reaches itself.</summary>
    public Task<bool> AnswersAsync(IPEndPoint address, CancellationToken cancellationToken) =>
        Task.FromResult(ReachIpv6(address.Address.ToString()) is { AnswersProbes: true });

    public Task<Stream> OpenAsync(string hash, CancellationToken cancellationToken) =>
        server.CanTalk && world.Log.Voters.Any(voter => voter.CanTalk && voter.Process!.Get<PackageShelf>().Has(hash))
            ? Task.FromResult<Stream>(new MemoryStream(world.Packages[hash].Content))
            : throw new OperatorException("No voter has the package.");

    public Task ResumeAsync(string hash, long size, Stream target, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    /// <summary>The machine at an address, if it answers with a member's key.</summary>
    public Server? Reach(FleetNode node, string address) =>
        (world.At(address) ?? ReachIpv6(address)) is { HasNetwork: true } target && server.HasNetwork && target.Key == node.Profile.Key
            ? target
            : null;

    private Server? ReachIpv6(string address) =>
        world.AtIpv6(address) is { } target
        && (target == server || !(server.Faults.Has(FaultKind.Ipv6Loss) || target.Faults.Has(FaultKind.Ipv6Loss)))
            ? target
            : null;

    // A stranger stands out only beside a server that presents the fleet's certificate.
    private PortIdentity Identify(string address) =>
        world.At(address) is { AnswersProbes: true } ? PortIdentity.Fleet
        : world.Strangers.Contains(address) && world.Servers.Exists(one => one.AnswersProbes) ? PortIdentity.Stranger
        : PortIdentity.Unknown;

    private ClockReading? ReadClock(Server voter) =>
        server is { CanTalk: true, Process.Clock: var clock } && voter.CanTalk && VoterClocks.Answer(voter.Process!.Clock) is var reply
            ? new ClockReading(clock.EpochOf(reply.SystemUnixMs), reply.ConfirmedUnixMs == 0 ? null : clock.EpochOf(reply.ConfirmedUnixMs))
            : null;
}
