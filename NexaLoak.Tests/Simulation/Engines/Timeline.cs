using Microsoft.Extensions.Logging;

namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>The virtual time of one seed, and what has happened until its first violation, including the node's log.</summary>
internal sealed class Timeline : ILogger, ILoggerProvider
{
    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    private readonly List<string> _lines = [];

    public ManualTimeProvider Time { get; } = new();

    public TimeSpan Now => Time.GetElapsedTime(0);

    public string? Violation { get; private set; }

    /// <summary>Advances by one step, and lets all work finish. The caller is on the only thread of the pool.</summary>
    public async Task StepAsync()
    {
        Time.Advance(Step);
        while (ThreadPool.PendingWorkItemCount > 0)
        {
            await Task.Yield();
        }
    }

    public void Note(string text)
    {
        if (Violation is null)
        {
            _lines.Add($"{Now.TotalSeconds, 7:0.0} {text}");
        }
    }

    public void Require(bool holds, string violation) => Violation ??= holds ? null : $"{violation} at {Now.TotalSeconds:0.0} s";

    public override string ToString() => string.Join('\n', _lines);

    void ILogger.Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        Note($"    {formatter(state, exception)}");

        // A controller reports a full disk by failing, and retries.
        Require(exception is null or IOException { Message: Machine.NoSpace }, $"A controller fails: {exception}");
    }

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    void IDisposable.Dispose() { }
}
