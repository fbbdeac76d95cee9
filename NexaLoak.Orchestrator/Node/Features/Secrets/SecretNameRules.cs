using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>Any name is valid for a secret, so a mistyped rotation would otherwise go unnoticed.</summary>
internal static class SecretNameRules
{
    private static readonly string[] Known =
    [
        SecretNames.Cloudflare,
        SecretNames.DomainTls,
        SecretNames.AdminTls,
        SecretNames.Observers,
        SecretNames.Clouds,
        SecretNames.Alerts,
        SecretNames.Backup,
        SecretNames.Acme,
        SecretNames.Marzban,
        SecretNames.ManageApi,
    ];

    /// <summary>The fleet's own secret that another name resembles; <c>null</c> for none.</summary>
    public static string? Meant(string name) =>
        (Spelling.Closest(name, Known) ?? Spelling.Closest(name.Split('-')[0], [SecretNames.Cloudflare])) is { } meant && meant != name
            ? meant
            : null;

    /// <summary>The warning for such a name.</summary>
    public static string? TypoWarning(string name) =>
        Meant(name) is { } meant
            ? $"The fleet's secret {meant} is unchanged. If you meant that one, run {Credential.RemedyFor(meant)} "
                + $"and 'nexaloak secrets remove {name}'."
            : null;
}
