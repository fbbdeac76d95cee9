using System.Diagnostics;
using System.Text;
using NexaLoak.Orchestrator;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Fuzzing;

/// <summary>
/// Feeds seeded inputs to a parser. The parser may accept an input, return false, or throw <see cref="OperatorException"/>.
/// Any other exception, a hang or too much allocation is a failure. FUZZ_SEEDS and FUZZ_START select the seeds of a campaign.
/// </summary>
internal sealed class Fuzzer
{
    private const long BaseAllocationLimit = 64 << 20;
    private const int UsualAllocationPerByte = 4_096;
    private const string TooMuchAllocation = "allocation";
    private const int StackBytes = 1 << 20;
    private const int ShrinkAttempts = 300;
    private const int ShownBytes = 600;

    private readonly Func<Random, byte[]> _generate;
    private readonly Func<byte[], bool> _accepts;
    private readonly Dictionary<string, string> _failures = [];
    private volatile Attempt? _current;
    private int _allocationPerByte = UsualAllocationPerByte;
    private int _accepted;

    private Fuzzer(Func<Random, byte[]> generate, Func<byte[], bool> accepts) => (_generate, _accepts) = (generate, accepts);

    /// <summary>Runs the seeds, and reports the first input of each distinct failure.</summary>
    /// <param name="seeds">The full number of seeds without FUZZ_SEEDS. See <see cref="SeedCount"/>.</param>
    /// <param name="generate">Creates an input.</param>
    /// <param name="accepts">Parses an input and uses the result, all on the calling thread.</param>
    /// <param name="allocationPerByte">Bytes that may be allocated for each byte of input, beyond 64 MiB.</param>
    public static void Run(
        int seeds,
        Func<Random, byte[]> generate,
        Func<byte[], bool> accepts,
        int allocationPerByte = UsualAllocationPerByte
    )
    {
        int start = CampaignSetting.Read("FUZZ_START", 0) ?? 0;
        int count = CampaignSetting.Read("FUZZ_SEEDS", 1) ?? SeedCount.Of(seeds);
        var fuzzer = new Fuzzer(generate, accepts) { _allocationPerByte = allocationPerByte };
        fuzzer.Watch(Enumerable.Range(start, count));
        TestContext.Out.WriteLine($"{count} inputs, {fuzzer._accepted} accepted");
        if (count >= SeedCount.Of(seeds))
        {
            Assert.That(fuzzer._accepted, Is.InRange(count / 100, count - 1), "the inputs must include accepted and refused ones");
        }
    }

    /// <summary>Applies the same rules to one input, and returns whether it is accepted.</summary>
    public static bool Check(byte[] input, Func<byte[], bool> accepts)
    {
        var fuzzer = new Fuzzer(_ => input, accepts);
        fuzzer.Watch([0]);
        return fuzzer._accepted > 0;
    }

    /// <inheritdoc cref="Check(byte[], Func{byte[], bool})"/>
    public static bool Check(string input, Func<byte[], bool> accepts) => Check(Encoding.UTF8.GetBytes(input), accepts);

    /// <summary>Fails the current input. NUnit's assertions would also record each attempt of the shrinker.</summary>
    public static void Require(bool condition, string rule)
    {
        if (!condition)
        {
            throw new UnreachableException(rule);
        }
    }

    /// <summary>The result of a call that does no I/O, and so stays on the thread whose allocations are counted.</summary>
    public static T Result<T>(Task<T> task)
    {
        Require(task.IsCompleted, "the call completes synchronously");
        return task.GetAwaiter().GetResult();
    }

    private static string Show(byte[] input) =>
        string.Concat(input.Take(ShownBytes).Select(one => one is >= 0x20 and < 0x7F ? $"{(char)one}" : $"\\x{one:x2}"))
        + $" ({input.Length} bytes)";

    private void Watch(IEnumerable<int> seeds)
    {
        var thread = new Thread(() => Search(seeds), StackBytes) { IsBackground = true };
        thread.Start();
        for (Attempt? last = null; !thread.Join(Eventually.Limit); last = _current)
        {
            if (last is not null && ReferenceEquals(last, _current))
            {
                Assert.Fail($"FUZZ_START={last.Seed} FUZZ_SEEDS=1 hangs: {Show(last.Input)}");
            }
        }

        if (_failures.Count > 0)
        {
            Assert.Fail(string.Join("\n\n", _failures.Values));
        }
    }

    private void Search(IEnumerable<int> seeds)
    {
        try
        {
            foreach (int seed in seeds)
            {
                var attempt = new Attempt(seed, _generate(new Random(seed)));
                Outcome outcome = Try(attempt);
                _accepted += outcome.IsAccepted ? 1 : 0;
                if (outcome.Failure is { } failure && !_failures.ContainsKey(failure))
                {
                    // Each attempt with an input that allocates too much would take seconds.
                    byte[] input = failure == TooMuchAllocation ? attempt.Input : Shrink(attempt, failure);
                    _failures[failure] = $"FUZZ_START={seed} FUZZ_SEEDS=1: {Show(input)}\n{outcome.Detail}";
                }
            }
        }
        catch (Exception error)
        {
            // An exception that left this thread would end the whole test run.
            _failures["generator"] = $"The generator failed: {error}";
        }
    }

    private Outcome Try(Attempt attempt)
    {
        _current = attempt;
        long before = GC.GetAllocatedBytesForCurrentThread();
        bool isAccepted = false;
        try
        {
            isAccepted = _accepts(attempt.Input);
        }
        catch (OperatorException refusal) when (refusal.Message.Length > 0)
        {
            // The documented refusal.
        }
        catch (Exception error)
        {
            string place = error.StackTrace?.Split('\n').FirstOrDefault(line => line.Contains(" NexaLoak.", StringComparison.Ordinal))
                ?? "";
            return new Outcome(false, error is UnreachableException ? error.Message : $"{error.GetType()}{place}", error.ToString());
        }

        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        return allocated > BaseAllocationLimit + ((long)_allocationPerByte * attempt.Input.Length)
            ? new Outcome(false, TooMuchAllocation, $"An input of {attempt.Input.Length} bytes allocated {allocated >> 20} MiB.")
            : new Outcome(isAccepted, null, "");
    }

    // Removes ever smaller parts, as long as the failure stays the same.
    private byte[] Shrink(Attempt attempt, string failure)
    {
        byte[] input = attempt.Input;
        int attempts = 0;
        for (int size = input.Length / 2; size > 0; size /= 2)
        {
            for (int at = 0; at + size <= input.Length && attempts++ < ShrinkAttempts; )
            {
                byte[] shorter = [.. input.AsSpan(0, at), .. input.AsSpan(at + size)];
                (input, at) = Try(attempt with { Input = shorter }).Failure == failure ? (shorter, at) : (input, at + size);
            }
        }

        return input;
    }

    private sealed record Attempt(int Seed, byte[] Input);

    private sealed record Outcome(bool IsAccepted, string? Failure, string Detail);
}
