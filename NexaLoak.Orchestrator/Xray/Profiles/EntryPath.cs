using System.Net;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>What a firewall sees of an entry. Entries with the same path are blocked together.</summary>
/// <param name="Host">The address or name to connect to.</param>
/// <param name="Port">The port.</param>
/// <param name="ServerName">The SNI; empty without TLS, and if obfuscation hides it.</param>
/// <param name="IsDatagram">Whether it is UDP.</param>
internal sealed record EntryPath(string Host, int Port, string ServerName, bool IsDatagram)
{
    /// <summary>The path of an entry.</summary>
    public static EntryPath Of(ClientServer server) =>
        new(
            server.Host,
            server.Port,
            server.Security == "none" || server.SalamanderPassword.Length > 0 ? "" : server.ServerName,
            server.IsDatagram
        );

    /// <summary>The firewall rules that each stop it. They are only compared, never shown.</summary>
    public string[] Rules() =>
        [
            $"host {Host}",
            $"port {Port}",
            IsDatagram ? "UDP" : "TCP",
            .. ServerName.Length > 0 ? [$"SNI {ServerName}"] : (string[])[],
            .. IPAddress.TryParse(Host, out _) ? (string[])[] : ["DNS"],
        ];
}
