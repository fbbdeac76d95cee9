using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Packs a set of users into about a byte each. Numbers are never reused, so it cannot come to include a later user.</summary>
internal static class UserSelections
{
    /// <summary>The selection of these distinct users.</summary>
    public static UserSelection Of(IEnumerable<FleetUser> users)
    {
        ulong[] numbers = [.. users.Select(user => user.Number).Order()];
        return new UserSelection { Steps = { numbers.Select((number, index) => index == 0 ? number : number - numbers[index - 1]) } };
    }

    /// <summary>The numbers of the selected users.</summary>
    public static IEnumerable<ulong> Numbers(this UserSelection selection)
    {
        ulong number = 0;
        foreach (ulong step in selection.Steps)
        {
            number += step;
            yield return number;
        }
    }
}
