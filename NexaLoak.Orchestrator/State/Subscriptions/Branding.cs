using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Subscriptions;

/// <summary>How the service presents itself on the subscription page and in apps.</summary>
/// <param name="Title">The name of the service; empty for the domain.</param>
/// <param name="SupportUrl">Where users get help and renew, in ASCII; empty for none.</param>
internal sealed record Branding(string Title, string SupportUrl)
{
    private const int MaxTitleLength = 64;

    private static readonly string[] Schemes = ["https://", "http://", "tg://", "mailto:"];

    /// <summary>Before the operator sets anything.</summary>
    public static Branding None { get; } = new("", "");

    /// <summary>Applies the command.</summary>
    public static Transition Set(FleetData fleet, SetBranding change)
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
            change.HasSupportUrl ? change.SupportUrl : fleet.Branding.SupportUrl
        );
        return Transition.Accepted(fleet with { Branding = branding });
    }

    /// <summary>Reads it from a snapshot.</summary>
    public static Branding From(BrandingRecord? record) => record is null ? None : new(record.Title, record.SupportUrl);

    /// <summary>Its part of a snapshot; <c>null</c> for <see cref="None"/>.</summary>
    public BrandingRecord? ToRecord() => this == None ? null : new BrandingRecord { Title = Title, SupportUrl = SupportUrl };

    // The link becomes an HTTP header and an href.
    private static bool IsLink(string url) =>
        url.Length <= FleetLimits.TextLength
        && !url.AsSpan().ContainsAnyExceptInRange('!', '~')
        && Schemes.Any(scheme => url.Length > scheme.Length && url.StartsWith(scheme, StringComparison.Ordinal));
}
