namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>
/// Leads from some ways to others without a moment in which packets go in circles. Servers change their ways one by one, so for a while some go by the old ones and some by the new ones: a pure function.
/// </summary>
internal static class WayChange
{
    /// <summary>The next step: the ways that are wanted, if that is safe, else ones in between, from which it is.</summary>
    /// <param name="now">The ways that all go by.</param>
    /// <param name="wanted">Those that are better.</param>
    /// <param name="reaches">Whether two servers reach each other straight.</param>
    public static IReadOnlyList<Detour> Next(IReadOnlyList<Detour> now, IReadOnlyList<Detour> wanted, Func<ulong, ulong, bool> reaches)
    {
        ILookup<ulong, Detour> old = now.ToLookup(detour => detour.To), better = wanted.ToLookup(detour => detour.To);
        return
        [
            .. from to in old.Concat(better).Select(ways => ways.Key).Distinct()
               from detour in IsSafe([.. old[to], .. better[to]], to) ? better[to]

                   // Whoever can go straight does. That closes no circle, and the others' old ways lead there as before.
                   : old[to].Where(detour => !reaches(detour.From, to))
               select detour,
        ];
    }

    // Whatever mixture of them the servers go by, nobody meets a packet twice. Straight ways end at the target and need no look.
    private static bool IsSafe(Detour[] detours, ulong to)
    {
        ILookup<ulong, ulong> hops = detours.ToLookup(detour => detour.From, detour => detour.Via);
        HashSet<ulong> done = [to];
        return hops.All(from => IsOpen(from.Key, []));

        bool IsOpen(ulong at, HashSet<ulong> path)
        {
            if (done.Contains(at))
            {
                return true;
            }

            if (!path.Add(at))
            {
                return false;
            }

            if (!hops[at].All(next => IsOpen(next, path)))
            {
                return false;
            }

            path.Remove(at);
            return done.Add(at);
        }
    }
}
