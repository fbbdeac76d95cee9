using NexaLoak.Benchmarks.Cluster.Floor;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Own.Node;
using NexaLoak.Benchmarks.Cluster.Peers;
using NexaLoak.Benchmarks.Cluster.Services;
using NexaLoak.Orchestrator;

namespace NexaLoak.Benchmarks.Cluster.Own;

/// <summary>Builds of our own library.</summary>
internal static class OwnSystem
{
    public const string Name = "Raft.Core";

    private const string Baseline = "baseline";
    private const string Promise = "synced on a majority; mutual TLS";

    /// <summary>Builds what the options ask for.</summary>
    public static async Task<IReadOnlyList<ISystem>> PrepareAsync(ClusterOptions options)
    {
        string? baseline = options.Baseline is { } path ? FindCheckout(path) : null;
        List<ISystem> systems = [];
        if (options.Rows.Any(static row => row.Kind != RowKind.Service))
        {
            string[] command = await BuildNodeAsync(options.Jit, checkout: null);
            systems.AddRange(new Library(Name, Promise, HasLeases: true, command), new TypedSystem(command), new TypedService(command));
            if (options.PlainText)
            {
                systems.Add(new Library("no-tls", "synced on a majority; plaintext", HasLeases: true, [.. command, OwnNode.PlainText]));
            }

            if (baseline is not null)
            {
                systems.Add(new Library(Baseline, Promise, HasLeases: true, await BuildNodeAsync(options.Jit, baseline)));
            }

            systems.Add(new FloorSystem(command));
        }

        if (options.Rows.Any(static row => row.Kind == RowKind.Service))
        {
            systems.Add(await BuildSampleAsync(Name, checkout: null));
            if (baseline is not null)
            {
                systems.Add(await BuildSampleAsync(Baseline, baseline));
            }
        }

        return systems;
    }

    private static async Task<string[]> BuildNodeAsync(bool jit, string? checkout)
    {
        string program = Path.Combine(await PeerTools.PublishAsync("Own/Node", native: !jit, checkout), "own-node");
        return jit ? ["dotnet", $"{program}.dll"] : [program];
    }

    private static async Task<SampleService> BuildSampleAsync(string name, string? checkout) =>
        new(name, Path.Combine(await PeerTools.PublishAsync("../../docs/samples/KeyValue", native: false, checkout), "KeyValue.dll"));

    /// <summary>The path may also be that of a build inside the checkout.</summary>
    private static string FindCheckout(string path)
    {
        for (string? folder = Path.GetFullPath(path); Path.Exists(folder); folder = Path.GetDirectoryName(folder))
        {
            if (Directory.Exists(Path.Combine(folder, PeerTools.SourcesInCheckout)))
            {
                return folder;
            }
        }

        throw new OperatorException($"--baseline: {path} is not a checkout of this repository. Create one with 'git worktree add'.");
    }
}
