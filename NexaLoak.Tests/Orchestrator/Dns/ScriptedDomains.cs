using System.Collections.Concurrent;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Tests.Orchestrator.Dns;

/// <summary>As many names in memory as are asked for; a node is configured with one of them.</summary>
internal sealed class ScriptedDomains(ConcurrentDictionary<string, ScriptedDomain> names, string main) : IServiceDomains
{
    public IServiceDomain Main => Find(main);

    public IServiceDomain Find(string name) => names.GetOrAdd(name, static name => new ScriptedDomain(name));

    public IServiceDomain FindProxied(string name) => Find(name);
}
