using System.Collections.Immutable;

namespace NexaLoak.Orchestrator.Features;

/// <summary>The providers whose calls have failed on this node. Probes start from these, and never without one. Thread-safe.</summary>
internal sealed class ProviderErrors
{
    private ImmutableHashSet<string> _providers = [];

    /// <summary>Notes that a call to a provider has failed.</summary>
    public void Report(string provider) => ImmutableInterlocked.Update(ref _providers, providers => providers.Add(provider));

    /// <summary>Returns the providers that were reported since the last call.</summary>
    public ImmutableHashSet<string> Take() => Interlocked.Exchange(ref _providers, []);
}
