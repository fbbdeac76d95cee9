using System.Text;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Writes a subscription as links, one on each line, in Base64.</summary>
internal static class LinkList
{
    /// <summary>The list for a core, which is <c>null</c> if unknown. Many apps take the first link, so reserves are last.</summary>
    public static string Of(IReadOnlyList<ClientServer> servers, ClientCore? core)
    {
        ClientServer[] all = [.. servers.Where(server => !NoticeEntry.Is(server)).OrderBy(server => server.IsReserve)];
        IEnumerable<ClientServer> entries = core switch
        {
            null => all.OrderBy(server => !ClientCore.All.All(known => known.CanUse(server))),
            { IsXray: true, IsOldXray: false } => all,
            _ when all.Length == 0 || all.Any(core.CanUse) => all.Where(core.CanUse),

            // A fork, or a core that was updated separately, may support more.
            _ => [NoticeEntry.Of($"No server connects? {(core.IsXray ? "Update this app" : "Use an app with Xray")}"), .. all],
        };
        entries = entries.Concat(servers.Where(NoticeEntry.Is));
        return Convert.ToBase64String(Encoding.UTF8.GetBytes(string.Join('\n', UniqueTitles.For(entries).Select(ClientLinks.Of))));
    }
}
