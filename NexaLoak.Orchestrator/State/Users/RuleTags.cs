using System.Security.Cryptography;
using System.Text;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>
/// Tags the users whom routing rules name. A tag is part of the user's label, so a rule needs no restart of the engine to cover a user who
/// is added later, stays with a renamed user, and works on exit nodes, which know no names.
/// </summary>
internal static class RuleTags
{
    private const int Digits = 12;

    /// <summary>The tag for a name in a rule. No group has such a name.</summary>
    public static string Of(string name) => "@" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..Digits];

    /// <summary>A user's tags.</summary>
    public static string[] On(FleetUser user) => user.RuleTags.Split(',', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Updates the tags after a command.</summary>
    public static Transition Observe(FleetData before, Transition done)
    {
        FleetData fleet = done.Fleet;
        bool hasSameRules = ReferenceEquals(before.Vpn, fleet.Vpn) && ReferenceEquals(before.VpnRollout, fleet.VpnRollout);
        if (hasSameRules && ReferenceEquals(before.Users, fleet.Users))
        {
            return done;
        }

        string[] names = NamesIn(fleet);
        string[] unused = [.. NamesIn(before).Except(names).Select(Of)];
        FleetUsers users = fleet.Users;
        if (unused.Length > 0)
        {
            users = users.Set(
                users.Users.Values.Where(user => user.RuleTags.Length > 0).Select(user => With(user, On(user).Except(unused)))
            );
        }

        foreach (string name in names)
        {
            if (UserLookup.Find(users, name) is { } user && !On(user).Contains(Of(name)))
            {
                users = users.Set(With(user, On(user).Append(Of(name))));
            }
        }

        return ReferenceEquals(users, fleet.Users) ? done : done with { Fleet = fleet with { Users = users } };
    }

    private static string[] NamesIn(FleetData fleet) => [.. fleet.KeptDocuments.SelectMany(document => document.Inputs.Users).Distinct()];

    private static FleetUser With(FleetUser user, IEnumerable<string> tags) => user with { RuleTags = string.Join(',', tags) };
}
