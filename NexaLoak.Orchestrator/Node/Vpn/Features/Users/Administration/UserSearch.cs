using System.Runtime.InteropServices;
using System.Text;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Users.Administration;

/// <summary>Matches users against one search text. Only a Shadowsocks 2022 link allocates per user. Not thread-safe.</summary>
internal sealed class UserSearch
{
    /// <summary>Shorter words would match the UUIDs of unrelated users.</summary>
    public const int MinUuidPrefix = 8;

    private readonly string _folded;
    private readonly bool _isUuidPrefix;
    private readonly HashSet<ulong> _owners;
    private readonly ClientServer? _link2022;
    private readonly List<char> _buffer = [];

    /// <param name="text">Part of a name or a note, a credential, a link, or a line of the access log.</param>
    /// <param name="findOwners">Finds the users who have a credential or a subscription token.</param>
    public UserSearch(string text, Func<string, IEnumerable<FleetUser>> findOwners)
    {
        _folded = UserNames.Fold(text);
        _isUuidPrefix = _folded.Length >= MinUuidPrefix && _folded.All(sign => char.IsAsciiHexDigit(sign) || sign == '-');

        // Such a link may have only a hash of the user's credential.
        _link2022 = ShareLink.Parse(UserNames.Clean(text).Trim()) is { ServerKey: not "" } link ? link : null;
        _owners =
        [
            .. PastedLink
                .Secrets(UserNames.Clean(text).Trim())
                .SelectMany(secret => Guid.TryParse(secret, out Guid id) ? [secret, id.ToString()] : (string[])[secret])
                .SelectMany(findOwners)
                .Select(user => user.Number),
            .. text.Split(' ').Select(FleetUsers.NumberIn),
        ];
    }

    /// <summary>Whether the search finds the user.</summary>
    public bool Matches(FleetUser user) =>
        _owners.Contains(user.Number)
        || IsIn(user.Name)
        || IsIn(user.Note)
        || (_link2022 is { } link && Shadowsocks2022.KeyOf(user.CredentialFor(link.CredentialKind), link.Cipher) == link.Id)
        || (_isUuidPrefix && user.Id.StartsWith(_folded, StringComparison.Ordinal));

    private bool IsIn(string text)
    {
        if (Ascii.IsValid(text))
        {
            return text.Contains(_folded, StringComparison.OrdinalIgnoreCase);
        }

        NameFolding.Fold(text, _buffer);
        return CollectionsMarshal.AsSpan(_buffer).IndexOf(_folded) >= 0;
    }
}
