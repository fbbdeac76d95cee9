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
    private const string Promise = "synced on a majority; mutual TLS";

    /// <summary>Builds what the options ask for.</summary>
    public static async Task<IReadOnlyList<ISystem>> PrepareAsync(ClusterOptions options)
    {
        List<ISystem> systems = options.HasLibraryRows ? await PrepareLibrariesAsync(options) : [];
        if (options.HasServiceRow)
        {
            await PeerTools.RequireAsync("nghttp2-client", ServiceCluster.Client);
            string folder = await PeerTools.PublishAsync("../../docs/samples/KeyValue", native: false);
            systems.Add(new SampleService(Path.Combine(folder, "KeyValue.dll")));
        }

        return systems;
    }

    private static async Task<List<ISystem>> PrepareLibrariesAsync(ClusterOptions options)
    {
        string[] command = options.Jit
            ? CommandOf(AppContext.BaseDirectory)
            : [Path.Combine(await PeerTools.PublishAsync("Own/Node", native: true), "own-node")];
        List<ISystem> systems = [new Library(Name, Promise, HasLeases: true, command)];
        if (options.PlainText)
        {
            systems.Add(new Library("no-tls", "synced on a majority; plaintext", HasLeases: true, [.. command, OwnNode.PlainText]));
        }

        systems.Add(options.Baseline is { } path ? Baseline(path) : new FloorSystem(command));
        return systems;
    }

    /// <summary>Another build of this program, to compare the two.</summary>
    /// <param name="path">The program, or the folder that has it.</param>
    private static Library Baseline(string path)
    {
        string folder = Path.GetFullPath(path.EndsWith(".dll", StringComparison.Ordinal) ? Path.GetDirectoryName(path)! : path);
        return File.Exists(Path.Combine(folder, Program))
            ? new Library("baseline", Promise, HasLeases: true, CommandOf(folder))
            : throw new OperatorException(
                $"--baseline: there is no {Program} in {folder}. Name the folder of another build, such as ../before/NexaLoak.Benchmarks/bin/Release/net10.0.");
    }

    private static string[] CommandOf(string folder) => ["dotnet", "exec", Path.Combine(folder, Program), "cluster", "node"];
}
