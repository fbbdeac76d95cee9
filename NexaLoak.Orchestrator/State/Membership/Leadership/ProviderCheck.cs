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
    public static string Describe(string provider) =>
        provider == Dns ? "the DNS provider" : provider.Replace(CloudPrefix, "the cloud provider ", StringComparison.Ordinal);
}
