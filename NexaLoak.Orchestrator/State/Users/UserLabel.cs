using System.Security.Cryptography;
using System.Text;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>
/// The name by which the engines know a user: <c>nexaloak-user-NUMBER-DIGEST.MARK.MARK</c>. The digest changes with the credentials. The
/// marks are the user's groups and <see cref="RuleTags"/>, which routing rules match.
/// </summary>
internal static class UserLabel
{
    private const int DigestDigits = 8;

    public static string Of(ServedUser served) => string.Join('.', MarksOf(served.User).Prepend(Stem(served.User, served.Credentials)));

    /// <summary>The label in earlier versions, which wrote no marks, and included the groups in the digest.</summary>
    public static string Released(ServedUser served) => Stem(served.User, served.Credentials + served.User.Groups);

    /// <summary>A label without its marks.</summary>
    public static string StemOf(string label) => label.Split('.')[0];

    /// <summary>The mark of a group. It has no hyphen, because the last hyphen of a label ends the number.</summary>
    public static string MarkOf(string group) => group.Replace('-', '_');

    public static string[] MarksOf(FleetUser user) =>
        [.. MarkOf(user.Groups).Split(',', StringSplitOptions.RemoveEmptyEntries), .. RuleTags.On(user)];

    /// <summary>The marks that a user had under a label; <c>null</c> if the label belongs to other credentials.</summary>
    public static string[]? MarksIn(string label, ServedUser served)
    {
        string[] parts = label.Split('.');
        return parts[0] == Stem(served.User, served.Credentials) ? parts[1..]
            : label == Released(served) ? MarksOf(served.User)
            : null;
    }

    private static string Stem(FleetUser user, string credentials)
    {
        string digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(credentials)))[..DigestDigits];
        return FormattableString.Invariant($"{FleetUsers.LabelPrefix}{user.Number}-{digest}");
    }
}
