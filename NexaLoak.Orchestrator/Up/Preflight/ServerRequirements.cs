using System.Globalization;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Xray.Presets;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>What a server must have, and must not have, to become a node. Pure functions that return a problem with its remedy.</summary>
internal static class ServerRequirements
{
    private const int MinFreeMiB = 500;

    // The fleet alerts at this difference between its servers.
    private static readonly TimeSpan MaxClockSpread = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxClockOffset = TimeSpan.FromMinutes(1);

    /// <summary>The problems of a server that is no node yet, one on each line; <c>null</c> for none.</summary>
    public static string? ProblemsOf(ServerFacts server, KnownFleet fleet)
    {
        bool hasPanel = server == fleet.PanelServer;
        string? service = hasPanel ? null : OtherService(server, fleet.VpnPort);
        string?[] problems =
        [
            Platform(server),
            Cpu(server),
            service,
            .. FleetPorts
                .Public(fleet.VpnPort)
                .Append(FleetPorts.Api)
                .Where(port => port != fleet.VpnPort || (!hasPanel && service is null))
                .Select(port => TakenPort(server, port, fleet)),
            fleet.GetsReserves && service is null ? TakenReserve(server, PresetReserves.PortBeside(fleet.VpnPort)) : null,
            .. service is null && !hasPanel ? TakenConfigPorts(server, fleet) : [],
            OldData(server),
            Disk(server),
            DeniedPort(server, fleet.VpnPort),
        ];
        return string.Join('\n', problems.OfType<string>()).NullIfEmpty();
    }

    /// <summary>The problem of the server whose clock is furthest off; <c>null</c> for none.</summary>
    public static string? ClockProblemOf(IReadOnlyList<ServerFacts> servers)
    {
        ServerFacts worst = servers.MaxBy(server => server.ClockOffset.Duration())!;
        TimeSpan spread = servers.Max(server => server.ClockOffset) - servers.Min(server => server.ClockOffset);
        return spread <= MaxClockSpread && worst.ClockOffset.Duration() <= MaxClockOffset
            ? null
            : $"The clock of {worst.Host} is {worst.ClockOffset.Duration().TotalSeconds:0} s "
                + $"{(worst.ClockOffset > TimeSpan.Zero ? "ahead of" : "behind")} this machine's. "
                + "Run 'timedatectl set-ntp true' on the machine whose time is wrong.";
    }

    private static string? Platform(ServerFacts server) =>
        !IsSupported(server) ? $"{server.Host} runs {server.One("os-name")}. Use a server with Debian 12 or Ubuntu 22.04, or later."
        : !server.Has("systemd") ? $"{server.Host} does not run systemd, which the package needs. Use a virtual machine or a server."
        : !server.Has("iproute") ? $"{server.Host} lacks the commands ip and ss. Run 'apt install iproute2' there."
        : null;

    // .NET needs x86-64-v2. Some providers hide it behind a generic virtual CPU.
    private static string? Cpu(ServerFacts server) =>
        server.Has("cpu-lacks")
            ? $"The CPU of {server.Host} lacks {string.Join(", ", server.All("cpu-lacks"))}. "
                + "Ask the provider for the CPU type 'host' or x86-64-v2, or use another server."
            : null;

    // Debian testing has no version. For derivatives, apt checks the package's dependencies.
    private static bool IsSupported(ServerFacts server) =>
        (server.One("os"), Number(server.One("os-version").Split('.')[0])) switch
        {
            ("debian", null or >= 12) or ("ubuntu", >= 22) => true,
            ("debian" or "ubuntu", _) => false,
            _ => server.One("os-like").Split(' ').Any(like => like is "debian" or "ubuntu"),
        };

    private static string? OtherService(ServerFacts server, int vpnPort)
    {
        const string Rule = "'nexaloak up' replaces only 3x-ui or Marzban, on the first server of a new fleet:";
        const string Migrate = "'nexaloak users import' takes over the users of Marzban, PasarGuard, 3x-ui and Remnawave.";
        string ports = server.ListenerOn(vpnPort) is null ? "" : $", and port {vpnPort} is in use";
        if (server.One("service") is { Length: > 0 } unit)
        {
            return $"{server.Host} already has the VPN service {unit}{ports}. {Rule} "
                + $"use another server, or run 'systemctl disable --now {unit}' there. {Migrate}";
        }

        return server.One("process") is { Length: > 0 } program
            ? $"{server.Host} already runs the VPN program {program}{ports}. {Rule} "
                + $"use another server, or stop the panel, service or container that starts it. {Migrate}"
            : null;
    }

    private static string? TakenPort(ServerFacts server, int port, KnownFleet fleet) =>
        server.ListenerOn(port) is { } process
            ? $"TCP port {port} on {server.Host} is in use by {process.NullIfEmpty() ?? "another program"}. "
                + "Stop it or move it to another port, or use another server."
                + (
                    port == fleet.VpnPort && fleet is { IsFounded: false, PanelServer: null }
                        ? " A new fleet can also take --vpn-port."
                        : ""
                )
            : null;

    private static IEnumerable<string> TakenConfigPorts(ServerFacts server, KnownFleet fleet) =>
        from range in fleet.ConfigPorts
        from port in Enumerable.Range(range.First, range.Last - range.First + 1)
        let process = server.ListenerOn(port, isUdp: range.Protocol == "udp")
        where process is not null && (range.Protocol, port) != ("tcp", fleet.VpnPort)
        select $"Port {port}/{range.Protocol} on {server.Host} is in use by {process.NullIfEmpty() ?? "another program"}, and the fleet's "
            + "VPN config needs it. Stop it or move it to another port, or use another server.";

    private static string? TakenReserve(ServerFacts server, int port) =>
        (server.ListenerOn(port) ?? server.ListenerOn(port, isUdp: true)) is { } process
            ? $"Port {port} on {server.Host} is in use by {process.NullIfEmpty() ?? "another program"}, and the "
                + "preset reality needs it for its reserves. Stop it or move it to another port, or add '--preset tls'."
            : null;

    private static string? OldData(ServerFacts server) =>
        server.Has("old-data")
            ? $"{server.Host} has the data of an earlier node in {server.One("old-data")}. "
                + $"To rebuild its fleet, copy {PackageLayout.DataDirectory}/backups to this machine, and name the copy with --restore. "
                + $"To empty the server, run '{PackageLayout.ResetCommand}' there. {PackageLayout.ResetNote}"
            : null;

    private static string? Disk(ServerFacts server) =>
        Number(server.One("free-mib")) is long free and < MinFreeMiB
            ? $"{server.Host} has {free} MiB free in /var/lib. Free at least {MinFreeMiB} MiB there."
            : null;

    // Allowing the port would replace the operator's rule.
    private static string? DeniedPort(ServerFacts server, int vpnPort) =>
        server.All("ufw-denies").FirstOrDefault(denied => FleetPorts.Public(vpnPort).Any(needed => Number(denied) == needed)) is { } port
            ? $"A ufw rule on {server.Host} denies TCP port {port}. Find it with 'ufw status numbered' there, and delete it."
            : null;

    private static long? Number(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : null;
}
