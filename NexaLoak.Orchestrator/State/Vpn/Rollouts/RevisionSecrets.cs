using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

/// <summary>
/// The secrets that are inputs of a revision. A pending value is stored among the fleet's secrets under the name plus a suffix, so that
/// key rotation and backups cover it. No command can name such a secret.
/// </summary>
internal static class RevisionSecrets
{
    /// <summary>The suffix of a value that waits for the next rollout.</summary>
    public const string Queued = ".queued";

    /// <summary>The suffix of the candidate's value.</summary>
    public const string Candidate = ".candidate";

    /// <summary>The suffix of the stable value.</summary>
    public const string Stable = "";

    // Each secret with the placeholder by which a template uses it. A new row needs a new command kind to be agreed first.
    private static readonly (string Name, string Placeholder)[] Inputs =
    [
        (SecretNames.DomainTls, "${tls}"),
        (SecretNames.RealityKey, "${reality}"),
        (SecretNames.AdminTls, "${tls}"),
    ];

    private static readonly string[] SiteMarks = ["${site}", "\"site\""];

    /// <summary>Whether the secret has a value that the stable or a pending template uses.</summary>
    public static bool IsInUse(FleetData fleet, string name) =>
        fleet.Secrets.Secrets.ContainsKey(name)
        && (name != SecretNames.AdminTls || CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportRenewals))
        && Inputs.Any(input =>
            input.Name == name
            && new[] { fleet.Vpn, fleet.VpnRollout.IsActive ? fleet.VpnRollout.Document : null, fleet.VpnRollout.QueuedDocument }.Any(
                document => document is not null && Uses(document, input)
            )
        );

    /// <summary>The names of the secrets that have a value with the suffix.</summary>
    public static IEnumerable<string> With(FleetData fleet, string suffix) =>
        Inputs.Select(input => input.Name).Where(name => fleet.Secrets.Secrets.ContainsKey(name + suffix));

    /// <summary>The stored name of the value that a server should use.</summary>
    public static string On(FleetData fleet, string name, string server) =>
        fleet.VpnRollout.RunsCandidate(server) && fleet.Secrets.Secrets.ContainsKey(name + Candidate) ? name + Candidate : name;

    /// <summary>The names of the secrets that every server with an engine gets.</summary>
    public static IEnumerable<string> Delivered(FleetData fleet) =>
        fleet
            .LiveDocuments.Select(document => document.Inputs.Values)
            .Union([SecretNames.DomainTls, IsInUse(fleet, SecretNames.RealityKey) ? SecretNames.RealityKey : ""])
            .Where(fleet.Secrets.Secrets.ContainsKey);

    /// <summary>The stored name of the value that was set last, unless it was rolled back.</summary>
    public static string Latest(FleetData fleet, string name) =>
        fleet.Secrets.Secrets.ContainsKey(name + Queued) ? name + Queued
        : fleet.VpnRollout.IsActive && fleet.Secrets.Secrets.ContainsKey(name + Candidate) ? name + Candidate
        : name;

    /// <summary>The stored name of a new value. It is queued behind any pending one, which would otherwise replace it.</summary>
    public static string ForNewValue(FleetData fleet, string name) =>
        (VpnRevisions.NeedRollout(fleet) && IsInUse(fleet, name)) || Latest(fleet, name) != name ? name + Queued : name;

    /// <summary>Gives all values with one suffix another, or deletes them if <paramref name="to"/> is <c>null</c>.</summary>
    public static FleetData Move(FleetData fleet, string from, string? to)
    {
        foreach (string name in With(fleet, from).ToArray())
        {
            ImmutableSortedDictionary<string, SealedSecret> all = fleet.Secrets.Secrets;
            all = (to is null ? all : all.SetItem(name + to, all[name + from])).Remove(name + from);
            fleet = fleet with { Secrets = fleet.Secrets.With(all) };
        }

        return fleet;
    }

    // The node's site needs the certificate too. That counts only for a config with names, because old entries must replay unchanged.
    private static bool Uses(VpnDocument document, (string Name, string Placeholder) input) =>
        document.Text.Contains(input.Placeholder, StringComparison.Ordinal)
        || (
            input.Name == SecretNames.DomainTls
            && document.Names.Count > 0
            && SiteMarks.Any(mark => document.Text.Contains(mark, StringComparison.Ordinal))
        );
}
