using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

/// <summary>Stores a VPN config together with its sealed values, its list of geo files and the users that its rules name.</summary>
internal static class RevisionInputs
{
    /// <summary>The most geo files of one config.</summary>
    public const int MaxFiles = 16;

    /// <summary>The most user names in the rules of one config.</summary>
    public const int MaxUsers = 1_000;

    private const int MaxFileNameLength = 100;

    /// <summary>Whether all servers understand them.</summary>
    public static bool IsEnabled(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.SetVpnRevision);

    /// <summary>Whether the fleet can carry a geo file with this name. No key or other file of a node has such a name.</summary>
    public static bool IsFileName(string name) =>
        name.Length <= MaxFileNameLength
        && name.EndsWith(".dat", StringComparison.Ordinal)
        && name.All(sign => char.IsAsciiLetterOrDigit(sign) || sign is '.' or '_' or '-');

    /// <summary>Applies the command.</summary>
    public static Transition Set(FleetData fleet, SetVpnRevision set, CommandOrigin origin)
    {
        if (set is not { Config: { } config, Inputs: { } inputs } || !IsValid(inputs, set.Sealed.Length))
        {
            return Transition.Invalid(fleet, "The private values, geo files or user names of the VPN config are malformed or too many.");
        }

        if (!set.Sealed.IsEmpty && set.KeyNumber != fleet.Secrets.KeyNumber)
        {
            return Transition.Refused(fleet, "The fleet's state key has changed meanwhile. Try again.");
        }

        Transition done = VpnCommands.Set(fleet, config, origin, set.IsForced, inputs);
        if (!done.Reply.Accepted || set.Sealed.IsEmpty)
        {
            return done;
        }

        var secret = new SealedSecret(set.Sealed, config.Author, origin.TimeUnixMs);
        return Transition.Accepted(done.Fleet with { Secrets = fleet.Secrets.With(fleet.Secrets.Secrets.SetItem(inputs.Values, secret)) });
    }

    /// <summary>Deletes the sealed values of the configs that the fleet has forgotten.</summary>
    public static FleetData WithoutUnusedValues(FleetData fleet)
    {
        IEnumerable<string> used = fleet.KeptDocuments.Select(document => document.Inputs.Values);
        string[] unused = [.. fleet.Secrets.Secrets.Keys.Where(SecretNames.HoldsVpnValues).Except(used)];
        return unused.Length == 0 ? fleet : fleet with { Secrets = fleet.Secrets.With(fleet.Secrets.Secrets.RemoveRange(unused)) };
    }

    private static bool IsValid(ConfigInputs inputs, int sealedBytes) =>
        (sealedBytes == 0 ? inputs.Values.Length == 0 : SecretNames.HoldsVpnValues(inputs.Values) && sealedBytes <= FleetLimits.SecretBytes)
        && inputs is { Values.Length: <= FleetLimits.NameLength, Files.Count: <= MaxFiles, Users.Count: <= MaxUsers }
        && inputs.Files.All(file => IsFileName(file.Name) && EngineBuild.IsHash(file.Hash) && file.Size is > 0 and <= EngineBuild.MaxBytes)
        && inputs.Users.All(FleetRules.IsText);
}
