namespace NexaLoak.Orchestrator.Features;

/// <summary>What an app or a browser asks for.</summary>
/// <param name="Token">The part of the path by which the user is known: the subscription token, or another panel's.</param>
internal sealed record SubscriptionQuery(string Token)
{
    /// <summary>The <see cref="Agent"/> of the fleet's own checks, which are not shown as a user's last fetch.</summary>
    public const string OwnAgent = "nexaloak-check";

    /// <summary>The form that the path names; empty to choose by who asks.</summary>
    public string Form { get; init; } = "";

    /// <summary>The name that was asked.</summary>
    public string Host { get; init; } = "";

    /// <summary>The app, by what it says of itself.</summary>
    public string Agent { get; init; } = "";

    /// <summary>What it takes.</summary>
    public string Accept { get; init; } = "";

    /// <summary>The language of the page, such as <c>fa</c>; empty for English.</summary>
    public string Language { get; init; } = "";

    /// <summary>The asker's network; empty when that is not known. The address itself does not leave the server that was asked.</summary>
    public string Network { get; init; } = "";

    /// <summary>The network's country; empty when that is not known.</summary>
    public string Country { get; init; } = "";

    /// <summary>Whether the request came over IPv6, or through the tunnel, which hides how the app connects.</summary>
    public bool MayNeedIpv6 { get; init; }

    /// <summary>The app's device.</summary>
    public ClientDevice Device { get; init; } = ClientDevice.None;
}
