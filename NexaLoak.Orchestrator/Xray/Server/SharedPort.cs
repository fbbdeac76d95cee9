namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>A port on which REALITY imitates a third party, while the site answers for the fleet's own names.</summary>
/// <param name="Host">The third party's name or address.</param>
/// <param name="Port">Its port.</param>
/// <param name="Names">The fleet's names, which include those below them.</param>
/// <param name="IsHidden">Whether the site answers only this machine, and so only users in the tunnel.</param>
internal sealed record SharedPort(string Host, int Port, string[] Names, bool IsHidden)
{
    /// <summary>Whether a TLS server name is one of the fleet's.</summary>
    public bool Has(string serverName) => Names.Any(name => $".{serverName}".EndsWith($".{name}", StringComparison.OrdinalIgnoreCase));
}
