namespace NexaLoak.Orchestrator.Fleet.Membership.Leadership;

/// <summary>Whether one voter can use one external service.</summary>
/// <param name="Provider">The service: <see cref="Dns"/>, or what <see cref="Cloud"/> returns.</param>
/// <param name="Error">Why it cannot; empty if it can.</param>
/// <param name="SinceUnixMs">Since when it has had this outcome.</param>
internal sealed record ProviderCheck(string Provider, string Error, long SinceUnixMs)
{
    /// <summary>The ID of the DNS provider.</summary>
    public const string Dns = "dns";

    private const string CloudPrefix = "cloud/";

    /// <summary>Whether the voter cannot use the service.</summary>
    public bool IsFailure => Error.Length > 0;

    /// <summary>The ID of an entry of the cloud config.</summary>
    public static string Cloud(string name) => CloudPrefix + name;

    /// <summary>A provider's ID as part of a sentence.</summary>
    public static string Describe(string provider) => NameOf(provider).Text;

    /// <summary>The same as part of a finding.</summary>
    public static Message NameOf(string provider) =>
        provider == Dns ? Message.Of("dns_provider", $"the DNS provider")
        : provider.StartsWith(CloudPrefix, StringComparison.Ordinal)
            ? Message.Of("cloud_provider", $"the cloud provider {provider[CloudPrefix.Length..]:cloud}")
        : provider;
}
