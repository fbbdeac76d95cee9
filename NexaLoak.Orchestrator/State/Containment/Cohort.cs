namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>Users with consecutive numbers and the same history. Nothing tells them apart, so they are equally suspect.</summary>
/// <param name="Users">Their numbers, in ascending order.</param>
/// <param name="AddedUnixMs">When the first of them was added.</param>
/// <param name="IsNew">Whether they were added within the last week.</param>
/// <param name="Ruling">The decision about its only user, if there is one.</param>
internal sealed record Cohort(ArraySegment<ulong> Users, long AddedUnixMs, bool IsNew, Ruling Ruling)
{
    /// <summary>The estimated probability that any one of them leaks.</summary>
    public double Suspicion { get; init; }

    /// <summary>Whether bans have raised <see cref="Suspicion"/> clearly above that of an account without a history.</summary>
    public bool IsSuspected { get; init; }

    /// <summary>Whether they get two servers, one of which is closed to new and suspected users.</summary>
    public bool IsCleared { get; init; }

    /// <summary>Since when they have known an address; <c>null</c> if they never did, or were released after it ended.</summary>
    public long? KnownSince(GivenAddress address)
    {
        long end = address.EndedUnixMs == 0 ? long.MaxValue : address.EndedUnixMs;
        bool isForgiven = Ruling.Kind == Protos.RulingKind.Released && end <= Ruling.SinceUnixMs;
        return !isForgiven && address.GivenTo(Users[0]) is { } given && Math.Max(given, AddedUnixMs) is var since && since <= end
            ? since
            : null;
    }
}
