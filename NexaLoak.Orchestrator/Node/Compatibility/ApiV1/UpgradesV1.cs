using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Upgrades;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for upgrades.</summary>
internal static class UpgradesV1
{
    public static V1Route[] Routes =>
        [
            new V1Route<EmptyRequest, UpgradeResponse>(UpgradeOperations.Get, "GET /upgrade", (_, context) =>
                UpgradeFindings.Of(context.Fleet, context.NowUnixMs).FirstOrDefault() is { } found
                    ? $"{found.Headline}. {found.Doing} {found.You}"
                    : "No upgrade is under way. To start one, name the package: 'nexaloak upgrade nexaloak_1.2.0_amd64.deb'."
            ),
            new V1Route<UpgradeRequest, UpgradeResponse>(UpgradeOperations.Start, "POST /upgrade", (upgrade, _) =>
                $"The fleet installs version {upgrade.Version} on one server at a time, and stops if one fails. "
                + "'nexaloak status' shows the progress. When all servers have it, run 'nexaloak upgrade finish'."
            ),
            new V1Route<EmptyRequest, UpgradeFinishResponse>(UpgradeOperations.Finish, "POST /upgrade/finish", (finish, _) =>
                Describe(finish)
            ),
        ];

    /// <summary>The output of <c>nexaloak upgrade finish</c>.</summary>
    public static string Describe(UpgradeFinishResponse finish) =>
        finish.Activated ? "The upgrade is over. New features are active: do not start the previous version on any server again."
        : finish.Reason is null ? "The failed rollout is abandoned. Each server keeps the version that it runs."
        : $"The failed rollout is abandoned. New features stay off: {finish.Reason}, then run 'nexaloak upgrade finish' again.";
}
