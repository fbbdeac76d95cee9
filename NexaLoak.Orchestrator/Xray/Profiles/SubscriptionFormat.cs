using System.Text.Json;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Everything about an app that its subscription depends on. Exit nodes cache subscriptions by this record's text.</summary>
/// <param name="Form">The format.</param>
/// <param name="Core">The core that runs it; <c>null</c> for an app with a core of its own.</param>
/// <param name="ManagesCore">Whether the app gives that core a tunnel and a cache.</param>
internal sealed record SubscriptionFormat(SubscriptionForm Form, ClientCore? Core, bool ManagesCore = false)
{
    private const string Json = "application/json; charset=utf-8";

    private static readonly JsonSerializerOptions Readable = new() { WriteIndented = true };

    /// <summary>The content type and the text of any form but the page.</summary>
    /// <param name="servers">The user's entries, the best first.</param>
    /// <param name="direct">The operator's list.</param>
    /// <param name="mode">How often apps probe.</param>
    /// <param name="listsAll">Whether a list has every link, as a panel's does. An app may have a second core for some.</param>
    /// <param name="updateHosts">The <see cref="ProfilePlan.UpdateHosts"/>.</param>
    public (string Type, string Body) Write(
        IReadOnlyList<ClientServer> servers,
        DirectSites direct,
        FailoverMode mode,
        bool listsAll,
        IReadOnlyList<string>? updateHosts = null
    ) =>
        Form switch
        {
            SubscriptionForm.Outline => (Json, OutlineProfile.Of(servers).ToJsonString(Readable)),
            SubscriptionForm.SingBox => (
                Json,
                SingBoxProfile.Of(servers, direct, mode, Core?.Version, opensCache: !ManagesCore, updateHosts).ToJsonString(Readable)
            ),
            SubscriptionForm.Clash => (
                "text/yaml; charset=utf-8",
                ClashProfile.Write(servers, direct, mode, Core, hasLocalProxy: !ManagesCore, updateHosts)
            ),

            // Indentation would double its size.
            SubscriptionForm.Xray => (Json, XrayProfile.Of(servers, direct, mode, Core, updateHosts).ToJsonString()),
            _ => ("text/plain; charset=utf-8", LinkList.Of(servers, listsAll ? ClientCore.Xray : Core)),
        };
}
