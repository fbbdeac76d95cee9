using System.Globalization;
using System.Text;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>The users of the VPN services.</summary>
internal sealed record FleetUsers
{
    /// <summary>How the names begin by which the engines know the fleet's users.</summary>
    public const string LabelPrefix = "nexaloak-user-";

    private readonly UserIndex _names = new((user, add) => add(Hash(UserNames.Fold(user.Name))), (one, other) => one.Name == other.Name);
    private readonly UserIndex _credentials =
        new((user, add) => Array.ForEach(CredentialsOf(user), text => add(Hash(text))), HaveSameCredentials);
    private readonly UserIndex _deadlines = new(AddDeadlines, (one, other) => DeadlinesOf(one) == DeadlinesOf(other));
    private readonly int _signed;

    /// <summary>Before the first one.</summary>
    public static FleetUsers None { get; } = new();

    /// <summary>The users by name. Setting it updates the indexes for the users that differ.</summary>
    public PagedMap<string, FleetUser> Users
    {
        get;
        init
        {
            (FleetUser? Before, FleetUser? After)[] changes = [.. value.ChangesSince(field).Select(user => (user.Before, user.After))];
            field = value;
            ByNumber = ByNumber
                .RemoveRange(changes.Where(user => user.Before is { } old && old.Number != user.After?.Number).Select(user => user.Before!.Number))
                .SetItems(changes.Select(user => user.After).OfType<FleetUser>().Select(user => KeyValuePair.Create(user.Number, user)));
            (_names, _credentials, _deadlines) = (_names.After(changes), _credentials.After(changes), _deadlines.After(changes));
            _signed += changes.Count(user => user.After?.HasSignedTokens == true) - changes.Count(user => user.Before?.HasSignedTokens == true);
        }
    } = new(StringComparer.Ordinal, (_, user) => RowDigest.Of(user.ToRecord().ToByteArray()));

    /// <summary>The users by number.</summary>
    public PagedMap<ulong, FleetUser> ByNumber { get; private init; } = new(digestOf: (_, user) => AccessOf(user));

    /// <summary>Changes with whatever decides who is let in. It is the same on voters and exit nodes, and at any time.</summary>
    public ulong AccessDigest => ByNumber.XorDigest;

    /// <summary>Whether any user has subscription URLs that another panel signed.</summary>
    public bool HasSignedTokens => _signed > 0;

    /// <summary>The highest number that a user may have had. A restore raises it.</summary>
    public ulong NumbersGiven { get; init; }

    /// <summary>What servers get to know that don't vote: whom to let in, and not who that is.</summary>
    public FleetUsers Nameless => None.Set(Users.Values.Select(ExitUsers.Anonymize));

    /// <summary>Adds or replaces users by name; the same instance if nothing changes. A batch is cheaper than single calls.</summary>
    public FleetUsers Set(params IEnumerable<FleetUser> users) => With(Users.SetItems(users.Select(user => KeyValuePair.Create(user.Name, user))));

    /// <summary>Removes users by name; the same instance if there are none of them.</summary>
    public FleetUsers Remove(params IEnumerable<string> names)
    {
        // If most users go, it is cheaper to index the rest again.
        PagedMap<string, FleetUser> rest = Users.RemoveRange(names);
        return rest.Count * 2 < Users.Count ? new FleetUsers { NumbersGiven = NumbersGiven, Users = rest } : With(rest);
    }

    /// <summary>The users whose name is the same after <see cref="UserNames.Fold"/>, by number.</summary>
    public IEnumerable<FleetUser> Named(string name)
    {
        string folded = UserNames.Fold(name);
        return Candidates(_names, folded).Where(user => UserNames.Fold(user.Name) == folded);
    }

    /// <summary>The users who have this text as a current or previous UUID, token or protocol credential, by number.</summary>
    public IEnumerable<FleetUser> OwnersOf(string credential) =>
        Candidates(_credentials, credential).Where(user => CredentialsOf(user).Contains(credential));

    /// <summary>The users who differ from another version, by number. Users that both versions share cost almost nothing.</summary>
    public IEnumerable<(FleetUser? Before, FleetUser? After)> ChangesSince(FleetUsers known) =>
        ByNumber.ChangesSince(known.ByNumber).Select(user => (user.Before, user.After));

    /// <summary>The users whose expiry, grace period or quota block ends after one time, and no later than another.</summary>
    public IEnumerable<FleetUser> DueBetween(long afterUnixMs, long untilUnixMs) =>
        _deadlines.From(afterUnixMs + 1).TakeWhile(due => due.Key <= untilUnixMs).Select(due => due.User).Distinct().Select(user => ByNumber[user]);

    /// <summary>Whom the services let in, by the names that the engines know them by. Another UUID has another name, and so have other groups.</summary>
    public IReadOnlyDictionary<string, ServedUser> Served(long nowUnixMs) => EnumerateServed(nowUnixMs).ToDictionary(StringComparer.Ordinal);

    /// <summary>The same, one by one.</summary>
    public IEnumerable<KeyValuePair<string, ServedUser>> EnumerateServed(long nowUnixMs) => Users.Values.SelectMany(user => ServedAs(user, nowUnixMs));

    /// <summary>The credentials that are let in for the user who has or had a label.</summary>
    public IEnumerable<ServedUser> ServedFor(string label, long nowUnixMs) =>
        ServedAs(ByNumber.GetValueOrDefault(NumberIn(label)), nowUnixMs).Select(served => served.Value);

    /// <summary>How <see cref="Served"/> differs from that of another version and time. A label that has gone has no user.</summary>
    public IEnumerable<(string Label, ServedUser? Added)> AccessChangesSince(FleetUsers known, long knownUnixMs, long nowUnixMs)
    {
        IEnumerable<ulong> due = DueBetween(Math.Min(knownUnixMs, nowUnixMs), Math.Max(knownUnixMs, nowUnixMs)).Select(user => user.Number);
        foreach (ulong number in ByNumber.ChangesSince(known.ByNumber).Select(user => user.Key).Union(due))
        {
            var before = ServedAs(known.ByNumber.GetValueOrDefault(number), knownUnixMs).Select(served => served.Key).ToList();
            foreach ((string label, ServedUser served) in ServedAs(ByNumber.GetValueOrDefault(number), nowUnixMs))
            {
                if (!before.Remove(label))
                {
                    yield return (label, served);
                }
            }

            foreach (string label in before)
            {
                yield return (label, null);
            }
        }
    }

    /// <summary>The number of the user whom the engines know by a name; 0 for somebody else's user.</summary>
    public static ulong NumberIn(string label) =>
        label.StartsWith(LabelPrefix, StringComparison.Ordinal) && label.LastIndexOf('-') is var end && end > LabelPrefix.Length
        && ulong.TryParse(label.AsSpan(LabelPrefix.Length, end - LabelPrefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out ulong number) ? number : 0;

    /// <summary>The user whose subscription has or recently had this token, here or in another panel; <c>null</c> for none.</summary>
    public FleetUser? Find(string token, long nowUnixMs) => token.Length == 0 ? null
        : OwnersOf(token).OrderBy(user => !user.IsServed(nowUnixMs)).ThenBy(user => user.Name, StringComparer.Ordinal).FirstOrDefault(user => user.SubscriptionToken == token
            || (user.LastSubscriptionToken == token && nowUnixMs < user.LastIdUntilUnixMs)
            || (user.PanelToken == token && !user.HasSignedTokens && user.HasPanelToken(nowUnixMs)));

    /// <summary>When <see cref="Served"/> changes next by itself; <see cref="long.MaxValue"/> for never.</summary>
    public long NextChange(long nowUnixMs) => _deadlines.From(nowUnixMs + 1).Select(due => due.Key).FirstOrDefault(long.MaxValue);

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public UsersRecord? ToRecord() => NumbersGiven == 0 && Users.IsEmpty ? null : new UsersRecord
    {
        NumbersGiven = NumbersGiven,
        Users = { Users.Values.Select(user => user.ToRecord()) },
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetUsers From(UsersRecord? record) => record is null ? None : new FleetUsers
    {
        NumbersGiven = record.NumbersGiven,
        Users = None.Users.AddRange(record.Users.Select(user => KeyValuePair.Create(user.Name, FleetUser.From(user)))),
    };

    // Differs between processes, which no result shows: the users of one hash are in order of their numbers.
    private static long Hash(string text) => text.GetHashCode(StringComparison.Ordinal);

    // Servers of different versions compare it, so it must never change.
    private static ulong AccessOf(FleetUser user) => RowDigest.Of(
        Encoding.UTF8.GetBytes(new ServedUser(user.Id, user).Credentials + user.Groups),
        user.Number, user.IsOff ? 1UL : 0, (ulong)user.ExpiresUnixMs, (ulong)user.UsedUpUntilUnixMs);

    private static string[] CredentialsOf(FleetUser user) => Array.FindAll(
        [
            user.Id, user.LastId, user.Token, user.LastToken, user.PanelKey,
            .. user.Credentials.Values, .. user.LastCredentials.Values,
            SignedSubscription.NameOf(user) is var signed && signed != user.Name ? SignedSubscription.NameKey(signed) : "",
        ],
        text => text.Length > 0);

    private static bool HaveSameCredentials(FleetUser one, FleetUser other) =>
        (one.Name, one.Id, one.LastId, one.Token, one.LastToken, one.PanelToken)
            == (other.Name, other.Id, other.LastId, other.Token, other.LastToken, other.PanelToken)
        && (one.Credentials, one.LastCredentials) == (other.Credentials, other.LastCredentials);

    private static (long, long, long) DeadlinesOf(FleetUser user) => (user.ExpiresUnixMs, user.LastIdUntilUnixMs, user.UsedUpUntilUnixMs);

    private static void AddDeadlines(FleetUser user, Action<long> add)
    {
        foreach (long time in (ReadOnlySpan<long>)[user.ExpiresUnixMs, user.LastIdUntilUnixMs, user.UsedUpUntilUnixMs])
        {
            if (time != 0)
            {
                add(time);
            }
        }
    }

    private IEnumerable<FleetUser> Candidates(UserIndex index, string text)
    {
        long hash = Hash(text);
        return index.From(hash).TakeWhile(entry => entry.Key == hash).Select(entry => ByNumber[entry.User]);
    }

    private FleetUsers With(PagedMap<string, FleetUser> users) => users == Users ? this : this with { Users = users };

    private static KeyValuePair<string, ServedUser>[] ServedAs(FleetUser? user, long nowUnixMs)
    {
        return user?.IsServed(nowUnixMs) != true ? []
            : nowUnixMs < user.LastIdUntilUnixMs && user.LastId != user.Id ? [Entry(user, user.Id), Entry(user, user.LastId)]
            : [Entry(user, user.Id)];

        static KeyValuePair<string, ServedUser> Entry(FleetUser user, string id) => new(UserLabel.Of(new(id, user)), new ServedUser(id, user));
    }
}
