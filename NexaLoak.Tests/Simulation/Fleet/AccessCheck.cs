using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>
/// A user who was served is still served with the URL and links that they hold, or the operator was told how many users lose access.
/// </summary>
internal sealed class AccessCheck(World world, UserApps apps, OperatorApi api)
{
    public const string OldLinksWork = "a user is served with links from before a change";

    /// <summary>The losses that no response has announced. It needs a leader and a working published server.</summary>
    public IEnumerable<(string Subject, string Problem)> FindUnannounced()
    {
        CompleteNotices();
        foreach (UserApp app in apps.All)
        {
            if (CheckLinks(app) is { } problem)
            {
                yield return (app.User, problem);
            }

            if (app.HasUrlWorked && !apps.Answers(app.Url!))
            {
                if (IsAnnounced(app, AccessLoss.Subscription))
                {
                    app.HasUrlWorked = false;
                }
                else
                {
                    yield return (
                        $"URL of {app.User}",
                        $"The URL of {app.User} at {app.Url!.Authority} fails, and the operator was not told."
                    );
                }
            }
        }
    }

    private string? CheckLinks(UserApp app)
    {
        if (Array.Exists(app.Links, apps.Connects))
        {
            (app.IsOwedAccess, app.ServedWithLinksOf) = (true, app.UpdatedAt);
            world.Seen.UnionWith(app.UpdatedAt < api.ChangedAt ? [OldLinksWork] : []);
            return null;
        }

        if (!app.IsOwedAccess)
        {
            return null;
        }

        bool canUpdate = app.Url is not null && apps.Answers(app.Url) && Array.Exists(apps.Download(app.Url), apps.Connects);
        if (IsAnnounced(app, canUpdate ? AccessLoss.Links : AccessLoss.Everything))
        {
            app.IsOwedAccess = canUpdate;
            return null;
        }

        string loss = canUpdate ? "must update" : "has lost all access";
        return $"{app.User} {loss}, and the operator was not told: {apps.Diagnose(app.Links)}.";
    }

    private bool IsAnnounced(UserApp app, AccessLoss loss)
    {
        bool isAnnounced = api.Notices.Exists(notice => notice.Explains(app, loss));
        world.Seen.UnionWith(isAnnounced ? [$"announced loss of {loss}"] : []);
        return isAnnounced;
    }

    private void CompleteNotices()
    {
        if (
            !world.Fleet.VpnRollout.IsActive
            && !VpnRevisions.HasQueued(world.Fleet)
            && world.Fleet.Names.Retiring.IsEmpty
            && !world.Fleet.Vpn.Names.Any(world.Fleet.Names.Retired.Contains)
            && world.Servers.TrueForAll(server => server.Process is null || server.HasLatestAccess)
        )
        {
            api.Notices.ForEach(notice => notice.CompletedAt ??= world.Now);
        }
    }
}
