using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Keeps what a panel's answers have besides the links: the format for each app, and the headers.</summary>
internal static class PanelHeaders
{
    private const string Title = "profile-title";
    private const string Support = "support-url";
    private const string Page = "profile-web-page-url";
    private const string Interval = "profile-update-interval";
    private const string Encoded = "base64:";

    // What Marzban sends until the operator sets a contact.
    private const string NoSupport = "https://t.me/";

    /// <summary>Writes the option <see cref="PanelUrls.Key"/> into the setup's config, and reports the differences.</summary>
    /// <returns>The title and the support link, which become those of the whole fleet.</returns>
    public static UpdateBrandingRequest Keep(PanelReference reference, PanelSetup setup)
    {
        JsonObject options = setup.Config.Part(FleetOptions.Key).Part(PanelUrls.Key);
        options[PanelUrls.FailoverKey] = false;
        foreach ((string agent, SubscriptionForm form) in reference.Forms)
        {
            ClientApp app = ClientApps.Find(agent)!;
            if (form != app.Form)
            {
                options.Part(PanelUrls.FormatsKey)[app.Name] = PanelUrls.NameOf(form);
            }
        }

        KeepPaths(setup.Subscription!, options, setup);
        if (reference.AppsWith(form => form is not (SubscriptionForm.Links or SubscriptionForm.Outline)).ToArray() is [_, ..] apps)
        {
            setup.Notes.Add($"{Words.List(apps)} still get profiles with the same entries, but with the fleet's groups and rules.");
        }

        var branding = new UpdateBrandingRequest();
        if (reference.Samples is not [var first, ..])
        {
            return branding;
        }

        bool isAlone = reference.Samples.All(other => other.Url == first.Url);
        foreach ((string name, string value) in first.Answer.Headers.Where(header => !PanelUrls.IsOwnHeader(header.Key)))
        {
            bool isPersonal =
                reference.Samples.Any(other => other.Answer.Headers.GetValueOrDefault(name) != value)
                || value.Contains(first.Token, StringComparison.Ordinal)
                || (isAlone && first.IsMentionedIn(Uri.UnescapeDataString(Decode(value))))
                || name == "content-disposition";
            if (name == Interval)
            {
                setup.Notes.AddRange(
                    value == $"{SubscriptionDesk.UpdateHours}"
                        ? []
                        : [$"Apps are asked to update every hour, not every {Text(value)} hours."]
                );
            }
            else if (isPersonal)
            {
                setup.Notes.AddRange(name == Page ? [] : [$"Subscriptions lack the header {Text(name)}, which differs for each customer."]);
            }
            else if (name == Title)
            {
                branding = branding with { Title = ReadTitle(value, setup) };
            }
            else if (name == Support && value == NoSupport)
            {
                continue;
            }
            else if (name == Support && IsSupportLink(value))
            {
                branding = branding with { SupportUrl = value };
            }
            else if (PanelUrls.IsHeader(name, value) && options.Part(PanelUrls.HeadersKey).Count < PanelUrls.MaxHeaders)
            {
                options.Part(PanelUrls.HeadersKey)[name] = value;
            }
            else
            {
                setup.Losses.Add($"Subscriptions lose the header {Text(name)}, which is too long or is not plain ASCII.");
            }
        }

        return branding;
    }

    // The fleet reads only the directory before the token.
    private static void KeepPaths(PanelSubscription listener, JsonObject options, PanelSetup setup)
    {
        HashSet<string> used = new(StringComparer.OrdinalIgnoreCase) { DirectoryOf(listener.Path) };
        foreach ((string path, SubscriptionForm form) in listener.FixedPaths)
        {
            if (DirectoryOf(path) is [_, ..] directory && used.Add(directory))
            {
                options.Part(PanelUrls.PathsKey)[directory] = PanelUrls.NameOf(form);
            }
            else
            {
                setup.Losses.Add($"Subscriptions at {Text(path)} lose their format, because that path ends like another one.");
            }
        }

        static string DirectoryOf(string path) => path.Trim('/').Split('/')[^1];
    }

    private static string Text(string value) => FleetRules.ToText(value, FleetLimits.NameLength);

    private static string Decode(string header) =>
        header.StartsWith(Encoded, StringComparison.Ordinal) ? PastedLink.FromBase64(header[Encoded.Length..]) ?? "" : header;

    private static string ReadTitle(string header, PanelSetup setup)
    {
        string title = Decode(header);
        string kept = FleetRules.ToText(title, SubscriptionDesk.TitleLength);
        setup.Notes.AddRange(kept == title ? [] : [$"The subscription's title is shortened to '{kept}'."]);
        return kept;
    }

    private static bool IsSupportLink(string text)
    {
        try
        {
            return SupportLink.Parse(text).Length <= FleetLimits.TextLength;
        }
        catch (OperatorException)
        {
            return false;
        }
    }
}
