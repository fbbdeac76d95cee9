using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Demo;

namespace NexaLoak.Benchmarks.Phones.Network;

/// <summary>Waits for conditions, with a limit that only a hang reaches.</summary>
internal static class Wait
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <exception cref="DemoException">The time is up. The message has the last value, and the logs of the host.</exception>
    public static async Task<T> UntilAsync<T>(this VirtualHost host, Func<Task<T>> read, Predicate<T> isDone, string what)
    {
        T value = await Polling.UntilAsync(read, isDone, Limit, CancellationToken.None);
        return isDone(value) ? value : throw new DemoException($"Timed out waiting until {what}. Last value: {value}\n{host.LogTails}");
    }

    /// <summary>Repeats a command until it succeeds, and returns its output.</summary>
    public static async Task<string> SucceedsAsync(this VirtualHost host, Func<Task<CommandResult>> command, string what) =>
        (await host.UntilAsync(command, result => result.IsSuccess, what)).Output;
}
