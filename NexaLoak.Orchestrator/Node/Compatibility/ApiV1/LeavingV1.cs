using System.Globalization;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Membership.Leaving;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for draining and removing servers.</summary>
internal static class LeavingV1
{
    public static V1Route[] Routes =>
        [
            new V1Route<NameRequest, DrainResponse>(LeavingOperations.Drain, "POST /servers/{name}/drain", (server, _) =>
                $"{server.Name} is being removed from DNS. Connected users stay connected; after "
                + $"{LeavingOperations.DefaultWaitSeconds / TimeSpan.SecondsPerMinute} minutes nearly all who connect by name have moved. "
                + "Apps with a subscription move at their next update, or fail over when the server stops. "
                + (server.OtherPublishedServers == 0 ? "No other server is in DNS, so this address stays published until one is. " : "")
                + $"'nexaloak servers undrain {server.Name}' brings it back."
            )
            {
                DryRunText = (server, _) =>
                    $"{server.Name} would be removed from DNS, which would then list {Others(server.OtherPublishedServers)}. "
                    + "Connected users stay connected. You can undrain it at any time.",
            },
            new V1Route<NameRequest, DrainResponse>(LeavingOperations.Undrain, "POST /servers/{name}/undrain", (server, context) =>
                $"{server.Name} returns to {Audience(server, context)} once it is healthy."
            )
            {
                DryRunText = (server, context) => $"{server.Name} would return to {Audience(server, context)} once it is healthy.",
            },
            new V1Route<ServerRemovalRequest, ServerRemovalResponse>(
                LeavingOperations.Remove,
                "POST /servers/{name}/remove",
                (server, context) =>
                    server.Seized
                        ? $"{server.Name} is locked out. 'nexaloak status' lists the secrets that it had access to: rotate them."
                        : $"{server.Name} is removed from DNS now, and from the fleet {At(server)}. After that, every server rejects it."
                            + " On a machine that you keep, 'apt purge nexaloak' then deletes its keys and data."
                            + LastServerWarning(server)
                            + RecoveryFileWarning(server, context)
            )
            {
                DryRunText = (server, context) =>
                    $"{server.Name} would be removed from DNS now, which would then list {Others(server.OtherPublishedServers)}, and from "
                    + $"the fleet {After(server)}. After that, every server rejects it until it joins again.{LastServerWarning(server)}"
                    + RecoveryFileWarning(server, context),
            },
        ];

    private static string Audience(DrainResponse server, RequestContext context) =>
        context.Fleet.Nodes.GetValueOrDefault(server.Name) is { } node && Disclosure.IsPrivate(context.Fleet, node) ? "its users" : "DNS";

    private static string LastServerWarning(ServerRemovalResponse server) =>
        server.OtherPublishedServers > 0
            ? ""
            : " No other server is in DNS, so this address stays published until one is. Without one, all users lose access.";

    private static string RecoveryFileWarning(ServerRemovalResponse server, RequestContext context) =>
        RecoveryFileFindings.IsOnlyOn(context.Fleet, server.Name)
            ? $" The recovery file may exist only on {server.Name}, and no backup can be restored without it. Before you give up the "
                + "server, copy recovery.pem from it (by default below ~/.config/nexaloak/fleets), "
                + "and run 'nexaloak backup recovery-saved'."
            : "";

    private static string At(ServerRemovalResponse server) =>
        server.WaitSeconds == 0 ? "immediately" : string.Create(CultureInfo.InvariantCulture, $"at {server.RemovalAt:HH:mm:ss 'UTC'}");

    private static string After(ServerRemovalResponse server) =>
        server.WaitSeconds == 0 ? "immediately" : $"after {Words.Duration(server.WaitSeconds * TimeSpan.MillisecondsPerSecond)}";

    private static string Others(int count) =>
        count switch
        {
            0 => "no other server",
            1 => "1 other server",
            _ => string.Create(CultureInfo.InvariantCulture, $"{count} other servers"),
        };
}
