using System.Net;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>An accepted request in the engine's access log.</summary>
/// <param name="Connection">Its user and source.</param>
/// <param name="Inbound">The inbound's tag; empty for V2Ray, which does not log it.</param>
/// <param name="Time">When the line was read, on a monotonic clock.</param>
internal sealed partial record AccessEntry(UserConnection Connection, string Inbound, TimeSpan Time)
{
    private static readonly string ProbeTarget = $"tcp:{new Uri(ProfilePlan.ProbeUrl).Host}:";

    /// <summary>Whether it came as a UDP packet, as Shadowsocks sends them.</summary>
    public bool IsDatagram { get; init; }

    /// <summary>Whether it goes to the site with which apps test their servers.</summary>
    public bool IsProbe { get; init; }

    /// <summary>Reads a line; <c>null</c> for any other line, and for a request from a Unix socket, which is logged as 0.0.0.0.</summary>
    public static AccessEntry? Parse(string line, TimeSpan time) =>
        Accepted().Match(line) is { Success: true } match
        && IPEndPoint.TryParse(match.Groups["client"].ValueSpan, out IPEndPoint? client)
        && !client.Address.Equals(IPAddress.Any)
        && match.Groups["inbound"].Value is var inbound
            ? new AccessEntry(new UserConnection(match.Groups["label"].Value, client) { Inbound = inbound }, inbound, time)
            {
                IsDatagram = match.Groups["udp"].Success,
                IsProbe = match.Groups["target"].ValueSpan.StartsWith(ProbeTarget),
            }
            : null;

    [GeneratedRegex(
        @"\A\S+ \S+ (?:from )?(?:tcp:|(?<udp>udp:))?(?<client>\S+) accepted (?<target>\S+)(?: \[(?<inbound>.+?) (?:>>|->|==>) )?"
            + $@"(?:.* email: (?<label>{FleetUsers.LabelPrefix}\S+))?"
    )]
    private static partial Regex Accepted();
}
