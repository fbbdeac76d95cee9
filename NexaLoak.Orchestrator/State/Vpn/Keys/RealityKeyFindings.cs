using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Fleet.Vpn.Keys;

/// <summary>Describes compromised and mismatched REALITY keys for the status and for alerts.</summary>
internal static class RealityKeyFindings
{
    private const string UseFleetKey = "set a VPN config with \"privateKey\": \"${reality}\"";

    /// <summary>The findings, if any.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet)
    {
        if (RealityKeyCommands.SeizureOfStable(fleet) is { } seizure)
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of(
                    "reality_key_exposed",
                    $"{SeizureFindings.Subject(fleet, seizure.Server):subject} had access to the fleet's REALITY key"
                ),
                seizure.TimeUnixMs,
                "",
                Message.Of("rotate_key", $"Run {Advised.RotateKey():rotate}. All REALITY links change.")
            );
        }

        // Servers that run another template may have other inbounds.
        KeyValuePair<string, LocalKeys>[] current = [.. fleet.RealityKeys.Local.Where(keys => keys.Value.Version == fleet.Vpn.Version)];
        IEnumerable<CompromisedKey?> local = current.SelectMany(keys => keys.Value.Fingerprints).Select(fleet.RealityKeys.FindCompromised);
        if (local.FirstOrDefault(key => key is not null) is { } known)
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of(
                    "file_key_exposed",
                    $"{SeizureFindings.Subject(fleet, known.Server):subject} had access to a REALITY key that servers read from a file"
                ),
                known.TimeUnixMs,
                "",
                Message.Of("rotate_and_use_key", $"Run {Advised.RotateKey():rotate}, then {UseFleetKey}. All REALITY links change.")
            );
        }

        string[] groups =
        [
            .. current.GroupBy(keys => string.Join(' ', keys.Value.Fingerprints), keys => keys.Key).Select(group => Words.List([.. group])),
        ];
        if (groups.Length > 1)
        {
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("reality_keys_differ", $"The servers have different REALITY keys"),
                0,
                Message.Of(
                    "key_groups",
                    $"A link works only on servers with the same key. One key is on {string.Join("; another on ", groups):groups}."
                ),
                Message.Of("import_key", $"Import the key of your users' links with {Advised.ImportKey():import}, then {UseFleetKey}.")
            );
        }
    }
}
