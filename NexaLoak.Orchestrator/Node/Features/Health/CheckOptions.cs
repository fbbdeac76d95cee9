using System.Net;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>The settings of the end-to-end checks.</summary>
internal sealed record CheckOptions
{
    /// <summary>The most targets.</summary>
    public const int MaxTargets = 4;

    private const int MaxTargetLength = 120;

    // Two independent operators. Plain HTTP, so that a wrong clock or missing root certificates cannot fail the check.
    private static readonly Uri[] DefaultTargets =
        [new("http://www.gstatic.com/generate_204"), new("http://cp.cloudflare.com/generate_204")];

    /// <summary>The URLs to request through each inbound; <c>null</c> for the default.</summary>
    public IReadOnlyList<Uri>? Targets { get; init; }

    /// <summary>Whether the certificates of TLS inbounds are validated.</summary>
    public bool ValidatesCertificates { get; init; } = true;

    /// <summary>The time between two rounds.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The timeout of a request to a target.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>The timeout of a handshake, and of the steps that find out why a request failed.</summary>
    public TimeSpan StepTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a failure must last before it counts. By then the other servers have finished a round that began after it.
    /// </summary>
    public TimeSpan Confirmation => Interval + RequestTimeout + StepTimeout + TimeSpan.FromSeconds(1);

    /// <summary>Reads the keys of the checks from section <c>detection</c>.</summary>
    /// <exception cref="OperatorException">A value is invalid.</exception>
    public static CheckOptions Read(SettingsSection section)
    {
        const string Key = "checkTargets";
        IReadOnlyList<string> targets = section.Texts(Key);
        if (targets.Count > MaxTargets)
        {
            throw section.Error(Key, $"{targets.Count} targets are too many. List at most {MaxTargets}.");
        }

        var defaults = new CheckOptions();
        return defaults with
        {
            Targets = section.Has(Key) ? [.. targets.Select(Parse).Distinct()] : null,
            ValidatesCertificates = section.Flag("checkCertificates", fallback: true),
            Interval = section.Milliseconds("checkIntervalMs", 500, 600_000, defaults.Interval),
        };

        Uri Parse(string text) =>
            Uri.TryCreate(text, UriKind.Absolute, out Uri? url)
            && url is { Scheme: "http" or "https", UserInfo.Length: 0, AbsoluteUri.Length: <= MaxTargetLength }
                ? url
                : throw section.Error(
                    Key, $"'{text}' is not a target. Write an http or https URL of at most {MaxTargetLength} characters, without a user.");
    }

    /// <summary>The targets of a server. One with a loopback address, as in a demo, has none by default: it must not go online.</summary>
    public IReadOnlyList<Uri> TargetsFor(IPAddress server) => Targets ?? (IPAddress.IsLoopback(server) ? [] : DefaultTargets);
}
