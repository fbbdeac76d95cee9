using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features;

/// <summary>What wakes a <see cref="Controller"/> for its next pass.</summary>
internal sealed record Trigger
{
    private Trigger() { }

    /// <summary>A pass starts as soon as the last one has ended. For a controller that waits inside its pass.</summary>
    public static Trigger Continuous { get; } = new();

    /// <summary>Whether a pass may last indefinitely.</summary>
    public bool IsContinuous => Period is null && Change is null;

    private TimeSpan? Period { get; init; }

    private bool SkipsStart { get; init; }

    private (FleetState State, Func<FleetData, object> Part, TimeSpan Timeout)? Change { get; init; }

    private (FleetState State, Func<FleetData, bool> Holds)? Condition { get; init; }

    /// <summary>A pass at a fixed rate, the first one period after the start.</summary>
    public static Trigger Every(TimeSpan period) => new() { Period = period, SkipsStart = true };

    /// <summary>A pass at the start, and then at a fixed rate.</summary>
    public static Trigger NowAndEvery(TimeSpan period) => new() { Period = period };

    /// <summary>A pass at the start, whenever a part of the state is replaced, and after <paramref name="timeout"/> otherwise.</summary>
    public static Trigger OnChange(FleetState state, Func<FleetData, object> part, TimeSpan? timeout = null) =>
        new() { Change = (state, part, timeout ?? Timeout.InfiniteTimeSpan) };

    /// <summary>Holds passes back while a condition is false. It is evaluated again whenever the state changes.</summary>
    public Trigger When(FleetState state, Func<FleetData, bool> holds) => this with { Condition = (state, holds) };

    /// <summary>Holds passes back until the fleet has activated a command kind.</summary>
    public Trigger WhenAgreed(FleetState state, Command.KindOneofCase kind) => When(state, fleet => CommandKinds.IsAgreed(fleet, kind));

    /// <summary>Starts the schedule of one run. A retry does not wait for its first period.</summary>
    public Schedule Start(TimeProvider time, bool isRetry) => new(this, time, isDue: isRetry || !SkipsStart);

    /// <summary>The timer and the last seen state of one run.</summary>
    internal sealed class Schedule(Trigger trigger, TimeProvider time, bool isDue) : IDisposable
    {
        private PeriodicTimer? _timer;
        private object? _seen;
        private bool _isDue = isDue;

        /// <summary>Completes when the next pass is due; synchronously if it already is.</summary>
        public async Task WaitAsync(CancellationToken cancellationToken)
        {
            cancellationToken.ThrowIfCancellationRequested();
            StartTimer();
            if (!_isDue && _timer is not null)
            {
                await _timer.WaitForNextTickAsync(cancellationToken);
            }
            else if (!_isDue && trigger.Change is var (state, part, timeout))
            {
                await state.WaitAsync(fleet => !ReferenceEquals(part(fleet), _seen), timeout, time, cancellationToken);
            }

            if (trigger.Condition is var (source, holds) && !holds(source.View.Fleet))
            {
                // An unused feature causes no timer wake-ups.
                Dispose();
                await source.WaitAsync(holds, Timeout.InfiniteTimeSpan, cancellationToken);
                StartTimer();
            }

            _isDue = false;
            _seen = trigger.Change is { } change ? change.Part(change.State.View.Fleet) : null;
        }

        /// <inheritdoc/>
        public void Dispose()
        {
            _timer?.Dispose();
            _timer = null;
        }

        private void StartTimer() => _timer ??= trigger.Period is { } period ? new PeriodicTimer(period, time) : null;
    }
}
