using System.Globalization;
using System.Net;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>What <c>inspect.sh</c> has found on a server.</summary>
internal sealed class ServerFacts
{
    private readonly ILookup<string, string> _values;

    /// <param name="host">The server as the operator has named it.</param>
    /// <param name="output">The script's output.</param>
    /// <exception cref="OperatorException">The output is incomplete, or the server's configuration is not valid.</exception>
    public ServerFacts(string host, string output)
    {
        Host = host;
        _values = output
            .Split('\n')
            .Select(line => UpProgress.Printable(line).Trim().Split(' ', 2))
            .ToLookup(pair => pair[0], pair => pair is [_, var value] ? value : "");
        if (!Has("end"))
        {
            throw new OperatorException($"{host} can't be inspected. Check that it runs Debian or Ubuntu, and that bash works there.");
        }

        Node = Has("configuration")
            ? NodeSummary.Parse(
                $"{host}:{PackageLayout.ConfigurationFile}",
                TextFile.Decode(Convert.FromBase64String(One("configuration")))
            )
            : null;
    }

    /// <summary>The server as the operator has named it.</summary>
    public string Host { get; }

    /// <summary>Whether it is this machine.</summary>
    public bool IsLocal => Host == SshTarget.LocalHost;

    /// <summary>The node that is configured there; <c>null</c> for none.</summary>
    public NodeSummary? Node { get; }

    /// <summary>The IPv4 addresses that the host's name has on the operator's machine.</summary>
    public IReadOnlyList<IPAddress> Resolved { get; init; } = [];

    /// <summary>Its public address according to <c>--address</c>; <c>null</c> without that option.</summary>
    public IPAddress? GivenAddress { get; init; }

    /// <summary>By how much its clock is at least ahead of the operator's; negative if it is behind.</summary>
    public TimeSpan ClockOffset { get; init; }

    /// <summary>The addresses of its interfaces, that of the default route first.</summary>
    public IReadOnlyList<IPAddress> Interfaces => Addresses("address");

    /// <summary>Every address that leads to it.</summary>
    public IEnumerable<IPAddress> AllAddresses =>
        Interfaces.Concat(Addresses("address6")).Concat(Resolved).Append(GivenAddress).OfType<IPAddress>();

    /// <summary>All values of a key that are IP addresses.</summary>
    public IReadOnlyList<IPAddress> Addresses(string key) =>
        [.. All(key).Select(text => IPAddress.TryParse(text, out IPAddress? address) ? address : null).OfType<IPAddress>()];

    /// <summary>Whether the script has printed a key.</summary>
    public bool Has(string key) => _values.Contains(key);

    /// <summary>The first value of a key; empty for none.</summary>
    public string One(string key) => _values[key].FirstOrDefault("");

    /// <summary>All values of a key.</summary>
    public IEnumerable<string> All(string key) => _values[key];

    /// <summary>The process that listens on a port: empty if it has no name, and <c>null</c> if the port is free.</summary>
    public string? ListenerOn(int port, bool isUdp = false) =>
        All(isUdp ? "udp-listener" : "listener")
            .Select(value => value.Split(' ', 2))
            .Where(pair => pair[0] == port.ToString(CultureInfo.InvariantCulture))
            .Select(pair => pair is [_, var process] ? process : "")
            .FirstOrDefault();
}
