using System.Text;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Links;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Writes a subscription as links, one on each line, in Base64.</summary>
internal static class LinkList
{
    /// <summary>The list, with reserves last: many apps take the first link.</summary>
    public static string Of(IEnumerable<ClientServer> servers) => Encode(servers.OrderBy(server => server.IsReserve));

    /// <summary>The list, after a notice if sing-box can use none of it. No link is withheld, because a fork may support more.</summary>
    public static string ForSingBox(IReadOnlyList<ClientServer> servers) =>
        servers.Any(ClientCore.SingBox.CanUse)
            ? Encode(UsableFirst(servers, ClientCore.SingBox.CanUse))
            : Of([NoticeEntry.Of("No server connects? Use an app with Xray"), .. servers]);

    /// <summary>The list for an app with another core than Xray or sing-box. It begins with what all known cores can use.</summary>
    public static string ForAnyCore(IEnumerable<ClientServer> servers) =>
        Encode(UsableFirst(servers, server => ClientCore.All.All(core => core.CanUse(server))));

    private static IEnumerable<ClientServer> UsableFirst(IEnumerable<ClientServer> servers, Func<ClientServer, bool> canUse) =>
        servers.OrderBy(server => (!canUse(server), server.IsReserve));

    private static string Encode(IEnumerable<ClientServer> servers) =>
        Convert.ToBase64String(Encoding.UTF8.GetBytes(string.Join('\n', servers.Select(ClientLinks.Of))));
}
