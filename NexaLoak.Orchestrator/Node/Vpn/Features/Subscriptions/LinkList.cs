using System.Text;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Links;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Writes a subscription as links, one on each line, in Base64.</summary>
internal static class LinkList
{
    /// <summary>The list.</summary>
    public static string Of(IEnumerable<ClientServer> servers) =>
        Convert.ToBase64String(Encoding.UTF8.GetBytes(string.Join('\n', servers.Select(ClientLinks.Of))));

    /// <summary>The list, after a notice if sing-box can use none of it. No link is withheld, because a fork may support more.</summary>
    public static string ForSingBox(IReadOnlyList<ClientServer> servers) =>
        Of(servers.Any(ClientCore.SingBox.CanUse) ? servers : [NoticeEntry.Of("No server connects? Use an app with Xray"), .. servers]);
}
