using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>
/// Checks that the engine has the users that this node knows. It ignores users whose access depends on the time, so a wrong clock cannot
/// fail it. Not thread-safe.
/// </summary>
internal sealed class AppliedUsersCheck
{
    private HashSet<ulong> _differing = [];
    private ulong _progress;
    private (FleetUsers Users, IReadOnlySet<ulong>? Applied) _checked = (FleetUsers.None, null);

    /// <summary>Fails if the same user was wrong in the previous round too: changes that keep coming are no lag.</summary>
    /// <param name="users">The fleet's users.</param>
    /// <param name="root">The engine's configuration.</param>
    /// <param name="applied">The numbers of the users in it.</param>
    /// <param name="progress">How far a running update has come; 0 for none. One that advances is no lag either.</param>
    /// <returns><c>null</c> if the configuration has no place for the fleet's users.</returns>
    public CheckResult? Run(FleetUsers users, JsonObject root, IReadOnlySet<ulong> applied, ulong progress = 0)
    {
        string[] groups = [.. UserSeat.In(root).Select(seat => seat.Group).Distinct()];
        if (groups.Length == 0)
        {
            return null;
        }

        // With the same file as in the previous round, only users that have changed can have become wrong.
        IEnumerable<ulong> suspects = ReferenceEquals(applied, _checked.Applied)
            ? _differing.Concat(users.ByNumber.ChangesSince(_checked.Users.ByNumber).Select(user => user.Key))
            : applied.Concat(users.ByNumber.Keys.Where(number => !applied.Contains(number)));
        HashSet<ulong> differing =
        [
            .. suspects.Where(number =>
                users.ByNumber.GetValueOrDefault(number) is { IsOff: false } user
                    ? !applied.Contains(number) && user is { ExpiresUnixMs: 0, UsedUpUntilUnixMs: 0 } && groups.Any(user.IsIn)
                    : applied.Contains(number)
            ),
        ];
        bool lags = differing.Overlaps(_differing) && (progress == 0 || progress == _progress);
        (_differing, _checked, _progress) = (differing, (users, applied), progress);
        return lags
            ? new CheckResult("", CheckResult.Users, CheckStage.Users, "a user change is missing from the engine's config file")
            : new CheckResult("", CheckResult.Users);
    }
}
