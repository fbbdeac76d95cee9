using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>Divides the users by their history, and estimates who leaks: a pure function.</summary>
internal static class Cohorts
{
    private const int NewDays = 7;

    // The prior assumes one leaker among the established users, and one among the new ones. These limit it for small numbers.
    private const double MaxPrior = 0.01;
    private const double MaxPriorIfNew = 0.03;
    private const double SuspectedAbovePrior = 1.5;

    // An operator's suspicion is evidence too: it explains bans, and keeps others off the addresses that the user knows.
    private const double OddsByOperator = 1;

    /// <summary>All users, in ascending order.</summary>
    public static Cohort[] Of(FleetData fleet, long nowUnixMs)
    {
        Cohort[] cohorts = [.. Divide(fleet, nowUnixMs)];
        double prior = Math.Min(MaxPrior, 1.0 / Math.Max(1, fleet.Users.ByNumber.Count));
        double priorIfNew = Math.Min(MaxPriorIfNew, 1.0 / Math.Max(1, cohorts.Where(one => one.IsNew).Sum(one => one.Users.Count)));
        double[] priors = Array.ConvertAll(cohorts, cohort => cohort.Ruling.Kind == RulingKind.Trusted ? 0
            : cohort.Ruling.Kind == RulingKind.QuarantinedByOperator ? OddsByOperator
            // Without this, an account would leave quarantine only because it is no longer new.
            : cohort.Ruling.IsQuarantine ? MaxPriorIfNew
            : cohort.IsNew ? priorIfNew
            : prior);
        double[] suspicions = LeakModel.Estimate(cohorts, priors, fleet.Containment.Addresses.Values, nowUnixMs);
        return
        [
            .. cohorts.Select(
                (cohort, index) =>
                {
                    bool isSuspected = suspicions[index] > SuspectedAbovePrior * priors[index];
                    return cohort with
                    {
                        Suspicion = suspicions[index],
                        IsSuspected = isSuspected,
                        IsCleared = cohort.Ruling.Kind == RulingKind.Trusted || !(isSuspected || cohort.IsNew),
                    };
                }
            ),
        ];
    }

    private static IEnumerable<Cohort> Divide(FleetData fleet, long nowUnixMs)
    {
        FleetContainment containment = fleet.Containment;
        HashSet<ulong> bounds = [.. containment.Rulings.Keys, .. containment.Rulings.Keys.Select(user => user + 1)];
        foreach (Grant grant in containment.Addresses.Values.SelectMany(address => address.Grants))
        {
            bounds.Add(grant.First);
            bounds.Add(grant.End);
        }

        // Accounts stop being new a whole day at a time, which keeps their later grants few.
        long newSince = ((nowUnixMs / TimeSpan.MillisecondsPerDay) - NewDays) * TimeSpan.MillisecondsPerDay;
        var cuts = new Queue<ulong>(bounds.Order());
        FleetUser[] users = [.. fleet.Users.ByNumber.Values];
        ulong[] numbers = Array.ConvertAll(users, user => user.Number);
        for (int start = 0, end; start < users.Length; start = end)
        {
            while (cuts.TryPeek(out ulong passed) && passed <= numbers[start])
            {
                cuts.Dequeue();
            }

            ulong cut = cuts.Count > 0 ? cuts.Peek() : ulong.MaxValue;
            bool isNew = users[start].AddedUnixMs >= newSince;
            end = start + 1;
            while (end < users.Length && numbers[end] < cut && (users[end].AddedUnixMs >= newSince) == isNew)
            {
                end++;
            }

            Ruling ruling = containment.Rulings.GetValueOrDefault(numbers[start]);
            yield return new Cohort(new ArraySegment<ulong>(numbers, start, end - start), users[start].AddedUnixMs, isNew, ruling);
        }
    }
}
