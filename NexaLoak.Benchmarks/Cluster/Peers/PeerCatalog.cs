using System.Diagnostics;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Services;

namespace NexaLoak.Benchmarks.Cluster.Peers;

/// <summary>The systems that ours is compared with.</summary>
internal static class PeerCatalog
{
    public static string[] Names { get; } = ["etcd", "hashicorp", "dotnext"];

    /// <summary>Installs and builds what the rows need. An unavailable peer is reported and skipped.</summary>
    public static async Task<IReadOnlyList<ISystem>> PrepareAsync(ClusterOptions options)
    {
        List<ISystem> ready = [];
        foreach (string name in Names.Intersect(options.Peers).Where(name => name == "etcd" ? options.HasServiceRow : options.HasLibraryRows))
        {
            try
            {
                ready.Add(name switch
                {
                    "etcd" => await PrepareEtcdAsync(options.Etcd),
                    "hashicorp" => await PrepareHashicorpAsync(options.GoPath),
                    _ => await PrepareDotNextAsync(options.Jit),
                });
            }
            catch (PeerMissingException e)
            {
                Console.WriteLine($"left out: {name}. {e.Message}");
            }
        }

        return ready;
    }

    private static async Task<ISystem> PrepareEtcdAsync(string? program)
    {
        if (program is null)
        {
            program = "/usr/bin/etcd";
            await PeerTools.RequireAsync("etcd-server", program);
        }

        return new EtcdService(program, (await PeerTools.RunAsync(new ProcessStartInfo(program, "--version"))).Split('\n')[0]);
    }

    private static async Task<ISystem> PrepareHashicorpAsync(string? goPath)
    {
        if (goPath is null)
        {
            goPath = PeerTools.Gocode;
            await PeerTools.RequireAsync("golang-github-hashicorp-raft-dev", $"{goPath}/src/github.com/hashicorp/raft");
            await PeerTools.RequireAsync("golang-github-hashicorp-raft-boltdb-dev", $"{goPath}/src/github.com/hashicorp/raft-boltdb");
        }

        string program = await PeerTools.BuildGoAsync("Peers/Hashicorp", goPath);
        return new Library("hashicorp", "hashicorp/raft with BoltDB: synced on a majority; mutual TLS", HasLeases: false, program);
    }

    private static async Task<ISystem> PrepareDotNextAsync(bool jit)
    {
        string program = Path.Combine(await PeerTools.PublishAsync("Peers/DotNext", native: !jit), "DotNextPeer");
        string[] command = jit ? ["dotnet", $"{program}.dll"] : [program];
        return new Library("dotnext", "DotNext.Net.Cluster: synced on a majority; mutual TLS", HasLeases: false, command);
    }
}
