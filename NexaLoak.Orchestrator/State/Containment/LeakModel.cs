namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>
/// Noisy group testing, decoded by belief propagation. Each address is a test of the users who know it. While it works, their odds of
/// leaking fall. Its ban raises them, the less the better other users or chance explain it.
/// </summary>
internal static class LeakModel
{
    /// <summary>The share of its addresses that a leaker is assumed never to block.</summary>
    public const double Spared = 0.2;

    // Half of the other addresses are assumed to be blocked after an hour on average, and half after 16 hours.
    private const double FastHours = 1;
    private const double SlowHours = 16;
    private const double Half = (1 - Spared) / 2;

    private const double UnrelatedBansPerHour = 1.0 / 500;
    private const int Iterations = 8;

    /// <summary>The probability that a leaker will still block an address that has worked for so long.</summary>
    public static double StillBlocks(long ageMs) => 1 - (Spared / After(ageMs).Survival);

    /// <summary>For each cohort, the probability that any one of its users leaks.</summary>
    public static double[] Estimate(Cohort[] cohorts, double[] priorOdds, IEnumerable<GivenAddress> addresses, long nowUnixMs)
    {
        double[] odds = [.. priorOdds];
        List<List<Witness>> bans = [];
        foreach (GivenAddress address in addresses)
        {
            List<Witness> witnesses = [];
            for (int index = 0; index < cohorts.Length; index++)
            {
                if (cohorts[index].KnownSince(address) is { } since)
                {
                    (double survival, double density) = After((address.EndedUnixMs == 0 ? nowUnixMs : address.EndedUnixMs) - since);
                    odds[index] *= survival;
                    witnesses.Add(new Witness(index, cohorts[index].Users.Count, density / survival));
                }
            }

            if (address.IsEvidence)
            {
                bans.Add(witnesses);
            }
        }

        for (int iteration = 0; iteration < Iterations; iteration++)
        {
            bans.ForEach(witnesses => Apportion(witnesses, odds));
        }

        return Array.ConvertAll(odds, Probability);
    }

    // Replaces one ban's factor in the odds of its witnesses.
    private static void Apportion(List<Witness> witnesses, double[] odds)
    {
        double total = UnrelatedBansPerHour;
        foreach (Witness witness in witnesses)
        {
            witness.Expected = Probability(odds[witness.Cohort] / witness.Factor) * witness.Hazard;
            total += witness.Users * witness.Expected;
        }

        foreach (Witness witness in witnesses)
        {
            double others = Math.Max(UnrelatedBansPerHour, total - witness.Expected);

            // The geometric mean with the last factor keeps the iteration from oscillating.
            double factor = Math.Sqrt(witness.Factor * (1 + (witness.Hazard / others)));
            odds[witness.Cohort] = Math.Min(double.MaxValue, odds[witness.Cohort] * factor / witness.Factor);
            witness.Factor = factor;
        }
    }

    private static double Probability(double odds) => odds / (1 + odds);

    // The chance that a leaker has not blocked an address after so long, and the chance per hour that it does so just then.
    private static (double Survival, double Density) After(long ms)
    {
        double hours = (double)Math.Max(0, ms) / TimeSpan.MillisecondsPerHour;
        (double fast, double slow) = (Half * Math.Exp(-hours / FastHours), Half * Math.Exp(-hours / SlowHours));
        return (Spared + fast + slow, (fast / FastHours) + (slow / SlowHours));
    }

    /// <summary>A cohort that knew a banned address, and the rate at which a leaker would block it after that time.</summary>
    private sealed record Witness(int Cohort, int Users, double Hazard)
    {
        public double Factor { get; set; } = 1;

        /// <summary>The rate of bans that one of its users causes, judging by all other evidence.</summary>
        public double Expected { get; set; }
    }
}
