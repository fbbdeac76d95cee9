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

    /// <summary>The warning for a name that resembles one of the fleet's own; <c>null</c> for any other.</summary>
    public static string? TypoWarning(string name) =>
        (Spelling.Closest(name, Known) ?? Spelling.Closest(name.Split('-')[0], [SecretNames.Cloudflare])) is { } meant && meant != name
            ? $"The fleet's secret {meant} is unchanged. If you meant that one, run {Credential.RemedyFor(meant)} "
                + $"and 'nexaloak secrets remove {name}'."
            : null;
}
