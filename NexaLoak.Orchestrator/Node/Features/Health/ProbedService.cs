using System.Net;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>What this node has seen of the service of another, or of its own. Not thread-safe.</summary>
/// <param name="node">Whose service it is.</param>
/// <param name="configuration">What it was configured by: under another one it may behave differently.</param>
/// <param name="options">How many probes make a state.</param>
internal sealed class ProbedService(FleetNode node, VpnDocument configuration, HealthOptions options)
{
    // At 20 % loss in each direction, almost every second attempt fails.
    private const int AttemptsInDoubt = 8;

    private readonly ServiceHysteresis _hysteresis = new(options.ProbesUntilDown, options.ProbesUntilUp);
    private int _answersInARow;
    private bool _hasLastProbeFailed;

    // Until then the answers may be those of the process from before.
    private long _answersFromUnixMs;

    /// <summary>Name of the node.</summary>
    public string Node => node.Name;

    /// <summary>Where the service is.</summary>
    public IPEndPoint Endpoint { get; } = new(IPAddress.Parse(node.Address), node.ServicePort);

    /// <summary>Up or down; unknown until enough probes agreed.</summary>
    public ServiceState State => _hysteresis.State;

    /// <summary>When <see cref="State"/> changed last.</summary>
    public long SinceUnixMs { get; private set; }

    /// <summary>After how many milliseconds the last connection stood; <c>null</c> when there was no answer.</summary>
    public uint? ResponseMs { get; set; }

    /// <summary>
    /// Whether it has answered several times in a row, so that its silence is a failure. A single answer does not tell: when a process that never says
    /// anything ends, the system closes its connections.
    /// </summary>
    public bool Answers { get; private set; }

    /// <summary>
    /// How many connections the next probe opens at once. After a failure it opens several, of which one must succeed. That tells packet
    /// loss from an outage, and unlike a longer wait it does not delay the failover.
    /// </summary>
    public int Attempts => _hasLastProbeFailed && State != ServiceState.Down ? AttemptsInDoubt : 1;

    /// <summary>False once the node has moved or the services were configured anew: what was seen was another service.</summary>
    public bool IsOf(FleetNode current, VpnDocument currentConfiguration) =>
        (node.Address, node.ServicePort) == (current.Address, current.ServicePort) && configuration == currentConfiguration;

    /// <summary>What takes the place of this once <see cref="IsOf"/> is false.</summary>
    public ProbedService Renew(FleetNode current, VpnDocument currentConfiguration, long nowUnixMs) => new(current, currentConfiguration, options)
    {
        _answersFromUnixMs = State == ServiceState.Up || nowUnixMs < _answersFromUnixMs ? nowUnixMs + (long)options.ReconfigurationTime.TotalMilliseconds : 0,
    };

    /// <summary>Takes in the result of a probe.</summary>
    /// <param name="result">What the probe showed.</param>
    /// <param name="isKnownToAnswer">Whether others know that the service answers.</param>
    /// <param name="nowUnixMs">This node's clock.</param>
    /// <param name="isOverloaded">Whether it is known to answer late.</param>
    public void Add(ProbeResult result, bool isKnownToAnswer, long nowUnixMs, bool isOverloaded = false)
    {
        if (result == ProbeResult.Inconclusive)
        {
            return;
        }

        _answersInARow = result == ProbeResult.Success && nowUnixMs >= _answersFromUnixMs ? _answersInARow + 1 : 0;
        Answers |= _answersInARow >= options.ProbesUntilUp;
        bool serves = result == ProbeResult.Success || (result == ProbeResult.Silence && (isOverloaded || !(isKnownToAnswer || Answers)));
        _hasLastProbeFailed = !serves;
        if (_hysteresis.Add(serves ? ProbeResult.Success : ProbeResult.Failure))
        {
            SinceUnixMs = nowUnixMs;
        }
    }
}
