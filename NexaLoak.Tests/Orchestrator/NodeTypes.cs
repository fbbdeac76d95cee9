using System.Reflection;
using NexaLoak.Orchestrator.Hosting;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>The types of all projects that a node consists of, for tests that must cover every controller or operation.</summary>
internal static class NodeTypes
{
    public static IReadOnlyList<Type> All { get; } =
    [
        .. typeof(NodeServices)
            .Assembly.GetReferencedAssemblies()
            .Where(name => name.FullName.StartsWith("NexaLoak.", StringComparison.Ordinal))
            .Select(Assembly.Load)
            .Append(typeof(NodeServices).Assembly)
            .SelectMany(assembly => assembly.GetTypes()),
    ];
}
