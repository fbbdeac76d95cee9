using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Fleet.Secrets;

/// <summary>Reminds the operator of a recovery file that may exist only on the server that ran <c>nexaloak up</c>.</summary>
internal static class RecoveryFileFindings
{
    /// <summary>The reminder, unless the operator has confirmed a copy since the file was written.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet) => Unsaved(fleet).Select(file => Reminder(fleet, file.Record, file.SinceUnixMs));

    /// <summary>Whether this server may have the only copy.</summary>
    public static bool IsOnlyOn(FleetData fleet, string server) =>
        Unsaved(fleet).Any(file => file.Record == SecretNames.AuthorityOn(server));

    private static IEnumerable<(string Record, long SinceUnixMs)> Unsaved(FleetData fleet)
    {
        long saved = fleet.Secrets.Secrets.GetValueOrDefault(SecretNames.RecoverySaved)?.SetUnixMs ?? long.MinValue;
        return fleet
            .Secrets.Secrets.Where(record => record.Key.StartsWith(SecretNames.AuthorityPrefix, StringComparison.Ordinal))
            .Where(record => record.Value.SetUnixMs > saved)
            .OrderBy(record => record.Value.SetUnixMs)
            .TakeLast(1)
            .Select(record => (record.Key, record.Value.SetUnixMs));
    }

    private static Verdict Reminder(FleetData fleet, string record, long sinceUnixMs)
    {
        string? member = fleet.Nodes.Keys.FirstOrDefault(name => SecretNames.AuthorityOn(name) == record);
        string server = member ?? record[SecretNames.AuthorityPrefix.Length..];
        return new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("recovery_unsaved", $"The recovery file may exist only on {server:server}"),
            sinceUnixMs,
            Message.Of("recovery_needed", $"Without that file, no backup can be restored and no voter can be added."),
            Message.Join(
                " ",
                Message.Of(
                    "save_recovery",
                    $"Copy recovery.pem from {server:server} to your own computer or a password manager. By default it is below "
                        + $"~/.config/nexaloak/fleets. Then run {Advised.ConfirmRecoveryCopy():confirm}."
                ),
                member is null || fleet.Server(fleet.Nodes[member]).IsDisconnected
                    ? Message.Of(
                        "replace_recovery",
                        $"If the file is lost, create a key with 'nexaloak backup key backup.key', pass the output to "
                            + $"'nexaloak backup schedule --public-key', and copy backup.key instead."
                    )
                    : ""
            )
        );
    }
}
