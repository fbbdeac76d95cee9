using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Health;

namespace NexaLoak.Orchestrator.Api;

/// <summary>What this node's own probes show. Reports reach the replicated state only through a leader; this is known without one. Thread-safe.</summary>
internal sealed class OwnSightings
{
    private ImmutableDictionary<string, ServiceReport> _newest = ImmutableDictionary<string, ServiceReport>.Empty;
    private ImmutableDictionary<string, uint> _responses = ImmutableDictionary<string, uint>.Empty;

    /// <summary>What the last round of probes showed, by name of the server.</summary>
    public ImmutableDictionary<string, ServiceReport> Newest => Volatile.Read(ref _newest);

    /// <summary>How many milliseconds the services took that answered, by name of the server.</summary>
    public ImmutableDictionary<string, uint> Responses => Volatile.Read(ref _responses);

    /// <summary>Takes in a round of probes.</summary>
    public void Set(IEnumerable<KeyValuePair<string, ServiceReport>> seen, IEnumerable<KeyValuePair<string, uint>> responses)
    {
        Volatile.Write(ref _newest, seen.ToImmutableDictionary(StringComparer.Ordinal));
        Volatile.Write(ref _responses, responses.ToImmutableDictionary(StringComparer.Ordinal));
    }
}
