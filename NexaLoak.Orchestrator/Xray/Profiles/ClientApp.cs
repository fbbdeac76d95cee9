using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>A row of <see cref="ClientApps"/>.</summary>
/// <param name="Name">The app's name.</param>
/// <param name="Core">The core that it runs; <c>null</c> if it has its own.</param>
/// <param name="Form">The best format that it reads.</param>
/// <param name="Agents">Its user agent begins with one of these, in any case.</param>
internal sealed record ClientApp(string Name, ClientCore? Core, SubscriptionForm Form, params string[] Agents)
{
    /// <summary>The first version that reads <see cref="Form"/>; <c>null</c> if all do.</summary>
    public Version? FormSince { get; init; }

    /// <summary>Its first version with each version of Xray that matters, the newest first; empty if they are unknown.</summary>
    public IReadOnlyList<(Version App, Version Xray)> XraySince { get; init; } = [];

    /// <summary>Its first version with <see cref="ClientCore.NeedsFlatSettings"/>; <c>null</c> for none.</summary>
    public Version? FlatSettingsSince { get; init; }

    /// <summary>Its versions before this one have a mihomo without VLESS encryption and XHTTP; <c>null</c> if that is unknown.</summary>
    public Version? OldMihomoBefore { get; init; }

    /// <summary>Whether it gives its core a tunnel and a cache, so that the profile need not open a local proxy or a file.</summary>
    public bool ManagesCore { get; init; }

    /// <summary>Its official download pages. The page offers it only for these systems.</summary>
    public IReadOnlyList<(ClientSystem System, string Url)> Downloads { get; init; } = [];

    /// <summary>Makes the link that adds a subscription, from its URL and escaped title; <c>null</c> if the URL must be pasted.</summary>
    public Func<string, string, string>? Import { get; init; }

    /// <summary>How to switch on automatic updates; <c>null</c> if they are on by default.</summary>
    public UpdateAdvice? UpdateAdvice { get; init; }

    /// <summary>The format for a version of the app.</summary>
    public SubscriptionForm FormFor(Version? version) => FormSince is null || version >= FormSince ? Form : SubscriptionForm.Links;

    /// <summary>The core of a version of the app.</summary>
    public ClientCore? CoreFor(Version? version) =>
        version is null || XraySince.Count == 0
            ? Core
            : ClientCore.Xray with
            {
                Version = XraySince.FirstOrDefault(since => version >= since.App).Xray ?? XrayVersions.Oldest,
                NeedsFlatSettings = FlatSettingsSince is not null && version >= FlatSettingsSince,
            };

    /// <summary>Whether it can use an entry. An app with its own core is trusted only with what all known cores can use.</summary>
    public bool CanUse(ClientServer server) => Core?.CanUse(server) ?? ClientCore.All.All(core => core.CanUse(server));
}
