using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Orchestrator.Recovery;

/// <summary>What the operator must do once a restored fleet serves.</summary>
internal static class RestoreAdvice
{
    /// <summary>The steps.</summary>
    /// <param name="backup">The backup.</param>
    /// <param name="directory">The directory of the restored fleet's CA.</param>
    /// <param name="exits">The exit nodes that the fleet has from the backup.</param>
    /// <param name="awaitsFinish">Whether the fleet still behaves as the backup's older version did.</param>
    public static IEnumerable<string> Of(OpenedBackup backup, string directory, string[] exits, bool awaitsFinish)
    {
        yield return "Users are as in the backup: repeat later removals, renewals of leaked links and 'users disable'. "
            + "Create new API tokens, because the old ones are invalid.";
        if (awaitsFinish)
        {
            yield return "The backup is from an older version. Once all servers run this one, run 'nexaloak upgrade finish'.";
        }

        if (exits.Length == 0)
        {
            yield break;
        }

        yield return $"The backup lists these exit nodes: {Words.List(exits)}. "
            + "Run 'nexaloak servers remove NAME' for each that is lost, with --seized if someone else has it. Then run "
            + "'nexaloak servers confirm'.";
        using ClusterCertificateAuthority authority = SavedAuthority.Load(directory);
        if (backup.HasOtherAuthority(authority.Certificate))
        {
            yield return $"They trust another CA. On each, overwrite /etc/nexaloak/ca.crt with {Path.Combine(directory, "ca.crt")}, "
                + "and run 'systemctl restart nexaloak'.";
        }
    }
}
