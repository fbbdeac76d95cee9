using System.Collections.Concurrent;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Tests.Orchestrator.State;

/// <summary>The fleet's secrets in clear, in memory.</summary>
internal sealed class FakeSecrets : IFleetSecrets
{
    public ConcurrentDictionary<string, string> Texts { get; } = new();

    public string? Read(string name) => Texts.GetValueOrDefault(name);

    public Task SetAsync(string name, string text, string author, CancellationToken cancellationToken)
    {
        Texts[name] = text;
        return Task.CompletedTask;
    }

    public Task ReplaceAsync(FleetData basis, string name, string text, string author, CancellationToken cancellationToken) =>
        SetAsync(name, text, author, cancellationToken);
}
