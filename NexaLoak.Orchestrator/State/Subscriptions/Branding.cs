using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Subscriptions;

/// <summary>How the service presents itself on the subscription page and in apps.</summary>
/// <param name="Title">The name of the service; empty for the domain.</param>
/// <param name="SupportUrl">Where users get help and renew, in ASCII; empty for none.</param>
/// <param name="App">The app that the page recommends where it works; empty for the default.</param>
internal sealed record Branding(string Title, string SupportUrl, string App)
{
    private const int MaxTitleLength = 64;

    private static readonly string[] Schemes = ["https://", "http://", "tg://", "mailto:"];

    /// <summary>Before the operator sets anything.</summary>
    public static Branding None { get; } = new("", "", "");

    /// <summary>Applies the command, and keeps the app.</summary>
    public static Transition Set(FleetData fleet, SetBranding change) => Set(fleet, change, fleet.Branding.App);

    /// <summary>Applies the command with its app. Versions know different apps, so only the proposer looks the name up.</summary>
    public static Transition SetWithApp(FleetData fleet, SetBranding change) =>
        FleetRules.IsText(change.App)
            ? Set(fleet, change, change.App)
            : Transition.Invalid(fleet, "The app's name must be one short line.");

    private static Transition Set(FleetData fleet, SetBranding change, string app)
    {
        if (change.Title.Length > MaxTitleLength || !FleetRules.IsText(change.Title))
        {
            return Transition.Invalid(fleet, $"The title must be one line of at most {MaxTitleLength} characters.");
        }

        if (change.SupportUrl.Length > 0 && !IsLink(change.SupportUrl))
        {
            return Transition.Invalid(
                fleet,
                $"The support link must be an https, http, tg or mailto URL of at most {FleetLimits.TextLength} characters."
            );
        }

        var branding = new Branding(
            change.HasTitle ? change.Title : fleet.Branding.Title,
            change.HasSupportUrl ? change.SupportUrl : fleet.Branding.SupportUrl,
            app
        );
        return Transition.Accepted(fleet with { Branding = branding });
    }

    /// <summary>Reads it from a snapshot.</summary>
    public static Branding From(BrandingRecord? record) => record is null ? None : new(record.Title, record.SupportUrl, record.App);

    /// <summary>Its part of a snapshot; <c>null</c> for <see cref="None"/>.</summary>
    public BrandingRecord? ToRecord() =>
        this == None
            ? null
            : new BrandingRecord
            {
                Title = Title,
                SupportUrl = SupportUrl,
                App = App,
            };

    // The link becomes an HTTP header and an href.
    private static bool IsLink(string url) =>
        url.Length <= FleetLimits.TextLength
        && !url.AsSpan().ContainsAnyExceptInRange('!', '~')
        && Schemes.Any(scheme => url.Length > scheme.Length && url.StartsWith(scheme, StringComparison.Ordinal));
}
