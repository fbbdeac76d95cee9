using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>
/// Keeps a <c>freedom</c> outbound, which connects to whatever a user names, from connecting to an inside address. Rules of the routing alone can't: they judge the
/// addresses of one look-up, and the outbound connects to those of another.
/// </summary>
internal interface IExitGuard
{
    /// <summary>Guards an outbound.</summary>
    /// <param name="exit">The outbound; changed in place.</param>
    /// <param name="open">Tag of its unguarded copy.</param>
    /// <param name="number">Its number among the outbounds.</param>
    /// <param name="configuration">Takes what else is needed.</param>
    void Guard(JsonObject exit, string open, int number, GuardedConfiguration configuration);

    /// <summary>Lets an outbound reach the address in its <c>redirect</c>, which the operator has chosen, even if that is private.</summary>
    void AllowRedirect(JsonObject exit)
    {
    }
}
