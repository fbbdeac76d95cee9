using System.Text;
using Raft.Core.Log;
using Raft.Testing;

namespace NexaLoak.Tests.Testing;

/// <summary>The specification of a <see cref="JobBoard"/>.</summary>
internal sealed class JobBoardModel(ReplicaContext context) : ISequentialModel
{
    private readonly List<(string Name, int Number, int Added)> _queue = [];
    private int _count;

    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        string name = Encoding.UTF8.GetString(entry.Payload.Span);
        if (name == "take")
        {
            string oldest = _queue.FirstOrDefault().Name ?? "none";
            _queue.RemoveAll(job => job.Name == oldest);
            return Encoding.UTF8.GetBytes(oldest);
        }

        _count++;
        if (!_queue.Exists(job => job.Name == name))
        {
            _queue.Add((name, _count, context.LogClock.GetUtcNow().Second));
        }

        return Encoding.UTF8.GetBytes($"{_queue.Find(job => job.Name == name).Number}");
    }

    public string Query() => string.Join(' ', _queue.Select(static job => $"{job.Name}@{job.Added}"));
}
