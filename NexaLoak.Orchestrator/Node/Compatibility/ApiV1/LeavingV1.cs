using System.Globalization;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Membership.Leaving;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for draining and removing servers.</summary>
internal static class LeavingV1
{
    public static V1Route[] Routes =>
        [
            new V1Route<NameRequest, DrainResponse>(LeavingOperations.Drain, "POST /servers/{name}/drain", (server, _) =>
                $"{server.Name} leaves the domain. Whoever is connected may stay; "
                + $"after {LeavingOperations.DefaultWaitSeconds / TimeSpan.SecondsPerMinute} minutes nearly everybody has gone elsewhere. "
                + (
                    server.OtherPublishedServers == 0
                        ? "But no other server is in the domain, and its last address stays until one is. "
                        : ""
                )
                + $"'nexaloak undrain {server.Name}' brings it back."
            )
            {
                DryRunText = (server, _) =>
                    $"{server.Name} would leave the domain, which then names {Others(server.OtherPublishedServers)}. "
                    + "Whoever is connected may stay. It can come back at any time.",
            },
            new V1Route<NameRequest, DrainResponse>(LeavingOperations.Undrain, "POST /servers/{name}/undrain", (server, _) =>
                $"{server.Name} comes back into the domain once it serves."
            )
            {
                DryRunText = (server, _) => $"{server.Name} would come back into the domain once it serves.",
            },
            new V1Route<ServerRemovalRequest, ServerRemovalResponse>(LeavingOperations.Remove, "POST /servers/{name}/remove", (server, _) =>
                server.Seized
                    ? $"{server.Name} is locked out. 'nexaloak status' says what its taker knows and you have to replace."
                    : $"{server.Name} leaves the domain now, and the fleet {At(server)}. From then on every server refuses it."
            )
            {
                DryRunText = (server, _) =>
                    $"{server.Name} would leave the domain now, which then names {Others(server.OtherPublishedServers)}, "
                    + $"and the fleet {After(server)}. Every server refuses it from then on: it can only join anew.",
            },
        ];

    private static string At(ServerRemovalResponse server) =>
        server.WaitSeconds == 0 ? "at once" : string.Create(CultureInfo.InvariantCulture, $"at {server.RemovalAt:HH:mm:ss 'UTC'}");

    private static string After(ServerRemovalResponse server) =>
        server.WaitSeconds == 0 ? "at once" : $"after {Words.Duration(server.WaitSeconds * TimeSpan.MillisecondsPerSecond)}";

    private static string Others(int count) =>
        count switch
        {
            0 => "no other server",
            1 => "1 other server",
            _ => string.Create(CultureInfo.InvariantCulture, $"{count} other servers"),
        };
}
