using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Renames a user. Usage, devices and the engines know users by number, so they are not affected.</summary>
internal static class UserRenaming
{
    /// <summary>Applies the command.</summary>
    public static Transition Rename(FleetData fleet, RenameUser rename)
    {
        if (!fleet.Users.ByNumber.TryGetValue(rename.User, out FleetUser? user))
        {
            return Transition.NotFound(fleet, "The user has just been removed.");
        }

        if (user.Name == rename.NewName)
        {
            return Transition.Accepted(fleet);
        }

        FleetUser renamed = user with
        {
            Name = rename.NewName,
            NeedsExactName = false,
            PanelToken = SignedSubscription.WithName(user.PanelToken, SignedSubscription.NameOf(user)),
        };
        if (!UserCommands.IsValid(renamed.ToRecord()))
        {
            return Transition.Invalid(fleet, "The new name is malformed, or the imported subscription URL is too long to keep.");
        }

        FleetUsers others = fleet.Users.Remove(user.Name);
        if (others.Named(renamed.Name).FirstOrDefault() is { } taken)
        {
            return Transition.AlreadyExists(
                fleet,
                Message.Of("user_exists", $"The user {taken.Name:name} already exists. Choose a different name.")
            );
        }

        // As after a removal, a request for the old name must not reach a user with another spelling of it.
        FleetUser[] similar = [.. others.Named(user.Name).Select(other => other with { NeedsExactName = true })];
        return Transition.Accepted(fleet with { Users = others.Set([renamed, .. similar]) });
    }
}
