using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Secrets;

/// <summary>Commands about the fleet's secrets.</summary>
internal static class SecretCommands
{
    /// <summary>An operator sets a secret, or removes it.</summary>
    public static Transition Set(FleetData fleet, SetSecret set, CommandOrigin origin)
    {
        FleetSecrets secrets = fleet.Secrets;
        if (!FleetRules.IsName(set.Name) || !FleetRules.IsText(set.Author) || set.Sealed.Length > FleetLimits.SecretBytes)
        {
            return Transition.Invalid(fleet,
                "A secret must have a name of lower-case letters, digits and hyphens, and a size of at most "
                    + $"{FleetLimits.SecretBytes >> 10} KiB.");
        }

        if (set.KeyNumber != secrets.KeyNumber)
        {
            return Transition.Refused(fleet, "The fleet's state key has changed meanwhile. Try again.");
        }

        // The VPN config works without the admin name's certificate.
        string stored = set is { Name: SecretNames.AdminTls, Sealed.IsEmpty: true }
            ? RevisionSecrets.Latest(fleet, set.Name)
            : RevisionSecrets.ForNewValue(fleet, set.Name);
        if (set.Sealed.IsEmpty && stored != set.Name)
        {
            return Transition.Refused(fleet, $"The VPN config uses {set.Name}, so it was not deleted. First set a config that does not use it.");
        }

        if (set.Sealed.IsEmpty)
        {
            return secrets.Secrets.ContainsKey(set.Name)
                ? Changed(fleet, secrets.Secrets.Remove(set.Name))
                : Transition.NotFound(fleet, $"The fleet has no secret {set.Name}.");
        }

        return secrets.Secrets.Count >= FleetLimits.Secrets && !secrets.Secrets.ContainsKey(set.Name)
            ? Transition.Refused(fleet, $"The fleet has {FleetLimits.Secrets} secrets, which is the limit.")
            : Changed(fleet, secrets.Secrets.SetItem(stored, new SealedSecret(set.Sealed, set.Author, origin.TimeUnixMs)));
    }

    /// <summary>The leader replaces the state key, because others are to have it: all secrets change with it, so that two keys are never in use.</summary>
    public static Transition ReplaceKey(FleetData fleet, ReplaceStateKey replace)
    {
        FleetSecrets secrets = fleet.Secrets;
        if (replace.Replaces != secrets.Version || !replace.Secrets.Select(secret => secret.Name).Order(StringComparer.Ordinal).SequenceEqual(secrets.Secrets.Keys))
        {
            return Transition.Refused(fleet, "A secret or the key has changed meanwhile.");
        }

        if (replace.Boxes.Count == 0 || replace.Boxes.DistinctBy(box => box.Node).Count() != replace.Boxes.Count
            || replace.Boxes.Any(box => !fleet.Nodes.ContainsKey(box.Node) || box.Box.Length is 0 or > FleetLimits.KeyBytes || box.SealKey.Length > FleetLimits.KeyBytes)
            || replace.Secrets.Any(secret => secret.Sealed.Length is 0 or > FleetLimits.SecretBytes))
        {
            return Transition.Refused(fleet,
                "The state key is sealed for a server that is not registered, or the key or a secret is malformed.");
        }

        return Transition.Accepted(fleet with
        {
            Secrets = new FleetSecrets
            {
                Version = secrets.Version + 1,
                KeyNumber = secrets.KeyNumber + 1,
                Boxes = FleetSecrets.None.Boxes.AddRange(replace.Boxes.Select(box => KeyValuePair.Create(box.Node, KeyBox.From(box)))),
                Secrets = secrets.Secrets.SetItems(
                    replace.Secrets.Select(secret => KeyValuePair.Create(secret.Name, secrets.Secrets[secret.Name] with { Sealed = secret.Sealed }))),
            },
        });
    }

    private static Transition Changed(FleetData fleet, ImmutableSortedDictionary<string, SealedSecret> secrets) =>
        Transition.Accepted(fleet with { Secrets = fleet.Secrets.With(secrets) });
}
