using System.Globalization;

namespace NexaLoak.Orchestrator.Doctor.Firewall;

/// <summary>A port at which this server must accept new connections over IPv4.</summary>
/// <param name="Number">The port.</param>
/// <param name="Protocol"><c>tcp</c> or <c>udp</c>.</param>
/// <param name="Purpose">What it carries, for the message.</param>
/// <param name="IsPublic">Whether users need it. A rule that opens all ports to one address is then not enough.</param>
internal sealed record RequiredPort(int Number, string Protocol, string Purpose, bool IsPublic = false)
{
    /// <summary>As ufw writes it: <c>443/tcp</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Number}/{Protocol}");
}
