using System.Collections.Immutable;
using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Raft.Core.Log;
using Raft.Core.StateMachine;
using Raft.Testing;

namespace NexaLoak.Tests.Testing;

/// <summary>
/// Numbers jobs and hands out the oldest. Without a bug it is correct, although it reads clocks for its metrics and writes its snapshots in
/// hash order. <c>PackageTests</c> also compiles this file against the package.
/// </summary>
internal sealed class JobBoard(ReplicaContext context, JobBoardBug bug) : ISnapshotStateMachine
{
    private Dictionary<string, Job> _jobs = [];
    private int _lastNumber;

    public DateTime LastAppliedAt { get; private set; }

    public static byte[] NextCommand(Random random) => Encoding.UTF8.GetBytes(random.Next(5) < 3 ? $"job{random.Next(30)}" : "take");

    public string Describe() =>
        string.Join(' ', _jobs.OrderBy(static job => job.Value.Number).Select(static job => $"{job.Key}@{job.Value.Added}"));

    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        LastAppliedAt = bug == JobBoardBug.None ? DateTime.UtcNow : default;
        string command = Encoding.UTF8.GetString(entry.Payload.Span);
        if (bug == JobBoardBug.ChangesPayload)
        {
            System.Runtime.InteropServices.MemoryMarshal.AsMemory(entry.Payload).Span.Reverse();
        }

        return Encoding.UTF8.GetBytes(command == "take" ? Take() : Add(command));
    }

    public IStateMachineSnapshot Capture()
    {
        IReadOnlyDictionary<string, Job> jobs = bug switch
        {
            JobBoardBug.CaptureDoesNotCopy => _jobs,
            JobBoardBug.None => _jobs.ToImmutableDictionary(),
            _ => new Dictionary<string, Job>(_jobs),
        };
        var state = new State(jobs, bug == JobBoardBug.CounterNotSaved ? null : _lastNumber);
        return StateMachineSnapshot.WrittenBy(content =>
            JsonSerializer.Serialize(bug == JobBoardBug.WriteThrows ? throw new IOException("planted") : content, state)
        );
    }

    public void Restore(Stream content)
    {
        State state = JsonSerializer.Deserialize<State>(content)!;
        _jobs = new(bug == JobBoardBug.RestoreMerges ? state.Jobs.UnionBy(_jobs, static job => job.Key) : state.Jobs);
        _lastNumber = state.LastNumber ?? _lastNumber;
    }

    private string Add(string name)
    {
        long added = bug switch
        {
            JobBoardBug.ReadsDate => DateTime.UtcNow.Year,
            JobBoardBug.ReadsPreciseTime => Stopwatch.GetTimestamp(),
            JobBoardBug.ReadsInjectedClock => context.Time.GetUtcNow().Year,
            _ => context.LogClock.GetUtcNow().Second,
        };
        _jobs.TryAdd(name, new Job(++_lastNumber, added, bug == JobBoardBug.RandomHiddenState ? Guid.NewGuid() : default));
        return bug switch
        {
            JobBoardBug.RandomReply => $"{Guid.NewGuid()}",
            JobBoardBug.WrongReply when _jobs.Count > 3 => "full",
            JobBoardBug.Throws when _jobs.Count > 3 => throw new InvalidOperationException("planted"),
            _ => $"{_jobs[name].Number}",
        };
    }

    private string Take()
    {
        IEnumerable<KeyValuePair<string, Job>> jobs = bug switch
        {
            JobBoardBug.StringHashOrder => _jobs.ToImmutableDictionary(),
            JobBoardBug.InsertionOrder => _jobs,
            _ => _jobs.OrderBy(static job => job.Value.Number),
        };
        string name = jobs.FirstOrDefault().Key ?? "none";
        _jobs.Remove(name);
        return name;
    }

    private sealed record Job(int Number, long Added, Guid Token);

    private sealed record State(IReadOnlyDictionary<string, Job> Jobs, int? LastNumber);
}
