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

    private const string Program = "NexaLoak.Benchmarks.dll";
    private const string Baseline = "baseline";
    private const string Promise = "synced on a majority; mutual TLS";

    /// <summary>Builds what the options ask for.</summary>
    public static async Task<IReadOnlyList<ISystem>> PrepareAsync(ClusterOptions options)
    {
        string? build = FindBuild(options.Baseline);
        string? baseline = build is null && options.Baseline is { } path ? RequireCheckout(path) : null;
        List<ISystem> systems = [];
        if (options.Rows.Any(static row => row.Kind != RowKind.Service))
        {
            string[] command = build is null ? await BuildNodeAsync(options.Jit, checkout: null) : CommandOf(AppContext.BaseDirectory);
            systems.AddRange(SystemsOf(Name, command));
            if (options.PlainText)
            {
                systems.Add(new Library("no-tls", "synced on a majority; plaintext", HasLeases: true, [.. command, OwnNode.PlainText]));
            }

            if (options.Baseline is not null)
            {
                string[] other = build is null ? await BuildNodeAsync(options.Jit, baseline) : CommandOf(build);
                systems.AddRange(SystemsOf(Baseline, other));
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

    /// <summary>The folder of the build of this program that a path names; <c>null</c> if it names none.</summary>
    public static string? FindBuild(string? path) =>
        (Path.GetExtension(path) == ".dll" ? Path.GetDirectoryName(Path.GetFullPath(path!)) : path) is { Length: > 0 } folder
        && File.Exists(Path.Combine(folder, Program))
            ? Path.GetFullPath(folder)
            : null;

    private static ISystem[] SystemsOf(string name, string[] command) =>
        [new Library(name, Promise, HasLeases: true, command), new TypedSystem(name, command), new TypedService(name, command)];

    private static string[] CommandOf(string build) => ["dotnet", "exec", Path.Combine(build, Program), "cluster", "node"];

    private static async Task<string[]> BuildNodeAsync(bool jit, string? checkout)
    {
        string program = Path.Combine(await PeerTools.PublishAsync("Own/Node", native: !jit, checkout), "own-node");
        return jit ? ["dotnet", $"{program}.dll"] : [program];
    }

    private static async Task<SampleService> BuildSampleAsync(string name, string? checkout) =>
        new(name, Path.Combine(await PeerTools.PublishAsync("../../docs/samples/KeyValue", native: false, checkout), "KeyValue.dll"));

    private static string RequireCheckout(string path) =>
        path.Length > 0 && Directory.Exists(Path.Combine(path, PeerTools.SourcesInCheckout))
            ? Path.GetFullPath(path)
            : throw new OperatorException(
                $"--baseline: {path} is neither a checkout nor a folder with {Program}. Create a checkout with 'git worktree add'."
            );
}
