using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn.Keys;

/// <summary>Commands about REALITY keys.</summary>
internal static class RealityKeyCommands
{
    private const string Name = SecretNames.RealityKey;

    private static readonly string[] PendingNames = [Name + RevisionSecrets.Candidate, Name + RevisionSecrets.Queued];

    /// <summary>The seizure of the stable revision's key; <c>null</c> if it is not compromised.</summary>
    public static CompromisedKey? SeizureOfStable(FleetData fleet) => fleet.RealityKeys.FindCompromised(FingerprintOf(fleet, Name));

    /// <summary>Whether a seized voter could still open a secret that is sealed now.</summary>
    public static bool IsStateKeySeized(FleetData fleet) =>
        fleet.Secrets.Boxes.Keys.Any(server =>
            fleet.Nodes.GetValueOrDefault(server) is { } node
                ? SeizedTraffic.IsSeized(fleet, node)
                : fleet.Membership.Seizures.ContainsKey(server)
        );

    /// <summary>Sets the fleet's key. It is rolled out like any input of a revision, unless the stable key is compromised.</summary>
    public static Transition Set(FleetData fleet, SetRealityKey set, CommandOrigin origin)
    {
        if (!IsFingerprint(set.Fingerprint) || !FleetRules.IsText(set.Author) || set.Sealed.Length is 0 or > FleetLimits.KeyBytes)
        {
            return Transition.Invalid(fleet, "The key, its fingerprint or the author's name is malformed.");
        }

        if (fleet.RealityKeys.FindCompromised(set.Fingerprint) is { } seizure)
        {
            return Transition.Refused(
                fleet,
                $"The compromised server {seizure.Server} had access to this key, so it was not set. "
                    + "Create a new one with 'nexaloak vpn key rotate'."
            );
        }

        string? latest = FingerprintOf(fleet, RevisionSecrets.Latest(fleet, Name));
        if (latest == set.Fingerprint || (latest is not null && set.OnlyIfAbsent))
        {
            return Transition.Accepted(fleet);
        }

        if (set.KeyNumber != fleet.Secrets.KeyNumber || IsStateKeySeized(fleet))
        {
            return Transition.Refused(fleet, "The fleet is replacing its state key, so the REALITY key was not changed. Try again.");
        }

        // The new key becomes stable at once, so that neither a rollback nor a forced candidate brings a compromised one back.
        bool isUrgent = SeizureOfStable(fleet) is not null;
        FleetData next = isUrgent ? WithoutPendingKeys(fleet) : fleet;
        IEnumerable<string> history = fleet.RealityKeys.History.Remove(set.Fingerprint).Add(set.Fingerprint);
        next = next with { RealityKeys = next.RealityKeys with { History = [.. history.TakeLast(RealityKeys.MaxHistory)] } };
        var secret = new SealedSecret(set.Sealed, set.Author, origin.TimeUnixMs) { Fingerprint = set.Fingerprint };
        return Transition.Accepted(
            WithSecrets(next, next.Secrets.Secrets.SetItem(isUrgent ? Name : RevisionSecrets.ForNewValue(next, Name), secret))
        );
    }

    /// <summary>A server reports its local keys.</summary>
    public static Transition Report(FleetData fleet, ReportLocalKeys report, CommandOrigin origin)
    {
        if (report.Fingerprints.Count > LocalKeys.MaxKeys || !report.Fingerprints.All(IsFingerprint))
        {
            return Transition.Invalid(fleet, "There are too many keys, or a fingerprint is malformed.");
        }

        if (fleet.NodeByRaftId(origin.Proposer) is not { } node)
        {
            return Transition.Refused(fleet, "The node is not registered.");
        }

        ImmutableSortedDictionary<string, LocalKeys> local =
            report.Fingerprints.Count == 0
                ? fleet.RealityKeys.Local.Remove(node.Name)
                : fleet.RealityKeys.Local.SetItem(node.Name, new LocalKeys(report.Version, report.Fingerprints.ToArray()));
        return Transition.Accepted(fleet with { RealityKeys = fleet.RealityKeys with { Local = local } });
    }

    /// <summary>Marks the keys that a seized server may have had: its local ones, and the fleet's past, stable and pending ones.</summary>
    public static FleetData Compromise(FleetData fleet, string server, long nowUnixMs)
    {
        RealityKeys keys = fleet.RealityKeys;
        CompromisedKey[] known =
        [
            .. (keys.Local.GetValueOrDefault(server)?.Fingerprints ?? [])
                .Union(keys.History)
                .Union(PendingNames.Append(Name).Select(name => FingerprintOf(fleet, name)).OfType<string>())
                .Select(fingerprint => keys.FindCompromised(fingerprint) ?? new CompromisedKey(fingerprint, server, nowUnixMs)),
        ];

        // Keys that are in use move to the end, so that the limit never drops them.
        ImmutableList<CompromisedKey> all = [.. keys.Compromised.Except(known).Concat(known).TakeLast(RealityKeys.MaxCompromised)];
        return fleet with { RealityKeys = keys with { Compromised = all } };
    }

    private static string? FingerprintOf(FleetData fleet, string storedName) =>
        fleet.Secrets.Secrets.GetValueOrDefault(storedName)?.Fingerprint;

    private static bool IsFingerprint(string text) => text.Length == RealityKeys.FingerprintLength && text.All(char.IsAsciiHexDigitLower);

    private static FleetData WithoutPendingKeys(FleetData fleet)
    {
        FleetData next = WithSecrets(fleet, fleet.Secrets.Secrets.RemoveRange(PendingNames));
        next = VpnRevisions.CandidateInputs(next).Length == 0 ? VpnRevisions.Discard(next) : next;
        return next.VpnRollout.Rollback is { Inputs: [Name] } ? next with { VpnRollout = next.VpnRollout with { Rollback = null } } : next;
    }

    private static FleetData WithSecrets(FleetData fleet, ImmutableSortedDictionary<string, SealedSecret> secrets) =>
        fleet with
        {
            Secrets = fleet.Secrets.With(secrets),
        };
}
