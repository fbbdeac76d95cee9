using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Accounts;

/// <summary>
/// The changes of one update of an engine's users, in the order in which to send them. An import takes minutes on a slow server, so newer
/// changes join it, and neither a removal nor a small change waits for its end. Not thread-safe.
/// </summary>
/// <param name="root">The engine's config.</param>
internal sealed class UserUpdate(JsonObject root)
{
    /// <summary>About two seconds of work for a tenth of a core.</summary>
    public const int BatchSize = 512;

    private readonly UserSeat[][] _inbounds = [.. UserSeat.In(root).GroupBy(seat => seat.Inbound).Select(inbound => inbound.ToArray())];
    private Queue<UserChange> _pending = [];

    /// <summary>The users that the engine has after all <see cref="Changes"/>.</summary>
    public FleetUsers Users { get; private set; } = FleetUsers.None;

    /// <summary>The time for which that holds.</summary>
    public long AtUnixMs { get; private set; }

    /// <summary>The latest changes of each label, whether or not they were sent.</summary>
    public IReadOnlyList<UserChange> Changes { get; private set; } = [];

    public IEnumerable<string> AddedLabels => Changes.Where(change => !IsRemoval(change)).Select(change => change.Label).Distinct();

    public IEnumerable<string> RemovedLabels => Changes.Where(IsRemoval).Select(change => change.Label).Distinct();

    /// <summary>The first change that has yet to be sent; <c>null</c> for none.</summary>
    public UserChange? Next => _pending.TryPeek(out UserChange? next) ? next : null;

    /// <summary>Whether more than one batch has yet to be sent.</summary>
    public bool HasSeveralBatches => _pending.Count > BatchSize;

    /// <summary>Adds the differences that lead to newer users, and returns their changes.</summary>
    public UserChange[] Add(FleetUsers users, long atUnixMs, IEnumerable<(string Label, ServedUser? Added)> differences)
    {
        UserChange[] added =
        [
            .. differences.SelectMany(user => user.Added is null ? Removals(user.Label) : Additions(user.Label, user.Added)),
        ];
        (Users, AtUnixMs) = (users, atUnixMs);
        if (added.Length > 0)
        {
            HashSet<string> labels = [.. added.Select(change => change.Label)];
            IEnumerable<UserChange> rest = _pending.Where(change => !labels.Contains(change.Label));
            Changes = [.. Changes.Where(change => !labels.Contains(change.Label)), .. added];

            _pending = new(
                added.Length > BatchSize ? RemovalsFirst(ByInbound(rest.Concat(added)))
                : MayOvertake(added, rest) ? RemovalsFirst(added).Concat(rest)
                : RemovalsFirst(added.Concat(rest))
            );
        }

        return added;
    }

    /// <summary>Queues all changes again, for an engine that may have lost them.</summary>
    public void Rewind() => _pending = new(RemovalsFirst(ByInbound(Changes)));

    /// <summary>The next changes, which are all removals or all additions.</summary>
    public List<UserChange> TakeBatch()
    {
        List<UserChange> batch = [];
        while (batch.Count < BatchSize && Next is { } next && (batch.Count == 0 || IsRemoval(next) == IsRemoval(batch[0])))
        {
            batch.Add(_pending.Dequeue());
        }

        return batch;
    }

    private static bool IsRemoval(UserChange change) => change.Seat is null;

    private static IEnumerable<UserChange> RemovalsFirst(IEnumerable<UserChange> changes) =>
        changes.GroupBy(IsRemoval).OrderByDescending(kind => kind.Key).SelectMany(kind => kind);

    // Removing a label also removes its credential from the engine. So an addition must follow the removals of the same user, and those
    // of a credential that has been given up, which the addition may reuse.
    private bool MayOvertake(UserChange[] added, IEnumerable<UserChange> rest)
    {
        HashSet<ulong> numbers = [.. added.Select(change => FleetUsers.NumberIn(change.Label))];
        return rest.Where(IsRemoval)
            .Select(change => change.Label)
            .Distinct()
            .All(label =>
                Users.ByNumber.GetValueOrDefault(FleetUsers.NumberIn(label)) is { } user
                && !numbers.Contains(user.Number)
                && UserLabel.MarksIn(label, new ServedUser(user.Id, user)) is not null
            );
    }

    // Every user gets the first inbound before any gets a reserve.
    private IEnumerable<UserChange> ByInbound(IEnumerable<UserChange> changes)
    {
        ILookup<string, UserChange> byInbound = changes.ToLookup(change => change.Inbound);
        return _inbounds.SelectMany(inbound => byInbound[inbound[0].Inbound]);
    }

    private IEnumerable<UserChange> Removals(string label) =>
        _inbounds.Select(inbound => new UserChange(inbound[0].Inbound, label, "", Seat: null));

    private IEnumerable<UserChange> Additions(string label, ServedUser user) =>
        from inbound in _inbounds
        let seat = inbound.FirstOrDefault(seat => user.User.IsIn(seat.Group))
        where seat is not null
        select new UserChange(seat.Inbound, label, seat.CredentialOf(user), seat.With(user.LinkSettings));
}
