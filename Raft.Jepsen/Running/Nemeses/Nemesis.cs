using Raft.Jepsen.Simulation;

namespace Raft.Jepsen.Running.Nemeses;

/// <summary>Does one kind of harm to a cluster, again and again. What it does is drawn from the seed, in the order in which it does it.</summary>
internal abstract class Nemesis
{
    /// <summary>Milliseconds within which all strike that have waited for the cluster: less than it takes to see that one of them stopped it.</summary>
    private const ulong VolleyMs = 400;

    /// <summary>Tries after <see cref="StopRepeating"/>. The first may still meet another fault, and some faults are impossible.</summary>
    private const int MaxLateTries = 3;

    // A cluster may need longer, or may never come back, and the run shall have its faults all the same.
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(20);

    private volatile bool _isLate;
    private volatile int _lateTries;

    /// <summary>Its name on the command line.</summary>
    public abstract string Name { get; }

    /// <summary>How often it struck.</summary>
    public int Strikes { get; private set; }

    /// <summary>It has not struck yet, and has tries left.</summary>
    public bool IsDue => Strikes == 0 && _lateTries < MaxLateTries;

    /// <summary>How many of the strikes met a cluster that answered requests.</summary>
    public int StrikesAtWork { get; private set; }

    /// <summary>Milliseconds between two strikes, at least and at most.</summary>
    protected virtual (long Low, long High) Gap => (1_000, 4_000);

    /// <summary>Milliseconds that a strike lasts, at least and at most.</summary>
    protected virtual (long Low, long High) Hold => (300, 2_500);

    /// <summary>For how long the cluster must have answered requests before a strike.</summary>
    protected virtual TimeSpan TimeAtWork => TimeSpan.FromSeconds(3.5);

    /// <summary>Allows no strike but the first from now on, which leaves the cluster to the faults that are still due.</summary>
    public void StopRepeating() => _isLate = true;

    /// <summary>Strikes until told to stop; every strike is undone by then.</summary>
    public async Task RunAsync(NemesisContext context, RandomStream random, CancellationToken stop)
    {
        while (true)
        {
            // The same numbers are drawn for each strike, whatever the cluster is like by then.
            await WaitAsync(random.Between(Gap.Low, Gap.High), stop).ConfigureAwait(false);
            var plan = new StrikePlan(random.Below(100), random.Next(), random.Between(Hold.Low, Hold.High));
            bool isAtWork = context.IsStorm ? context.Service.Streak is not null : await AwaitWorkAsync(context, plan, stop).ConfigureAwait(false);
            if (stop.IsCancellationRequested)
            {
                return;
            }

            bool isLate = _isLate;
            if (isLate && Strikes > 0)
            {
                await WaitAsync(Timeout.Infinite, stop).ConfigureAwait(false);
                return;
            }

            if (await StrikeAsync(context, plan, stop).ConfigureAwait(false))
            {
                Strikes++;
                StrikesAtWork += isAtWork ? 1 : 0;
            }

            _lateTries += isLate ? 1 : 0;
        }
    }

    /// <summary>Lets the cluster work for a while. Nemeses that wait for it at the same time strike beside each other, in an order that was drawn.</summary>
    private Task<bool> AwaitWorkAsync(NemesisContext context, StrikePlan plan, CancellationToken stop)
        => context.Service.AwaitAsync(TimeAtWork + TimeSpan.FromMilliseconds(plan.Order % VolleyMs), LongestWait, stop);

    /// <summary>Does some harm, lets it last, and undoes it, also when told to stop.</summary>
    /// <returns>False when there was nobody to harm.</returns>
    protected abstract Task<bool> StrikeAsync(NemesisContext context, StrikePlan plan, CancellationToken stop);

    /// <summary>Waits, or returns early when told to stop.</summary>
    protected static async Task WaitAsync(long milliseconds, CancellationToken stop)
        => await Task.Delay(TimeSpan.FromMilliseconds(milliseconds), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
