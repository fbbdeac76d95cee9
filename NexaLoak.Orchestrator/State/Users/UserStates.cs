namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Names the state of an account.</summary>
internal static class UserStates
{
    /// <summary>The state, as the API and <c>ChangeUsers</c> spell it.</summary>
    public static string Of(FleetUser user, long nowUnixMs) =>
        user switch
        {
            { IsOff: true } => "disabled",
            _ when user.IsExpired(nowUnixMs) => "expired",
            _ when user.IsUsedUp(nowUnixMs) => "quota_exceeded",
            { HoldMs: not 0 } => "on_hold",
            _ => "active",
        };
}
