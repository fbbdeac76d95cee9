using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Core.Hosting;
using Raft.Core.Storage;

namespace Raft.Storage.Faster;

/// <summary>Adds <see cref="FasterRaftStorage"/> to a hosted node.</summary>
public static class FasterRaftBuilderExtensions
{
    /// <summary>Keeps the node's log and hard state in <paramref name="directory"/>.</summary>
    /// <param name="builder">The node's builder.</param>
    /// <param name="directory">The directory; see <see cref="FasterStorageOptions.Directory"/>.</param>
    /// <param name="identity">Whose data it is; see <see cref="FasterStorageOptions.Identity"/>. Unless given, the node's: <see cref="HostedNode"/>.</param>
    public static IRaftBuilder UseFasterStorage(this IRaftBuilder builder, string directory, string identity = "") =>
        builder.UseFasterStorage(_ => new FasterStorageOptions { Directory = directory, Identity = identity });

    /// <summary>
    /// Keeps the node's log and hard state as <paramref name="options"/> says. The storage is opened when <see cref="IRaftStorage"/> is first
    /// resolved, which throws what <see cref="FasterRaftStorage.Open"/> throws. Without an <see cref="FasterStorageOptions.Identity"/> the directory is the
    /// hosted node's (<see cref="HostedNode"/>): one that has no owner becomes so, and another node is refused from then on.
    /// </summary>
    public static IRaftBuilder UseFasterStorage(this IRaftBuilder builder, Func<IServiceProvider, FasterStorageOptions> options)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(options);
        builder.Services.AddSingleton<IRaftStorage>(services =>
        {
            HostedNode? node = services.GetService<HostedNode>();
            FasterStorageOptions described = options(services) with { HostedNode = node?.ToString() ?? "" };
            described = node is { PortableDisk: true } ? described with { PortableDisk = true } : described;
            if (node is { IsInspected: true } && !HasFiles(described.Directory))
            {
                throw new StorageOpenException(
                    $"{Path.GetFullPath(described.Directory)} holds no data of a node. Specify the data directory of a stopped node.");
            }

            ILogger<FasterRaftStorage>? logger = services.GetService<ILogger<FasterRaftStorage>>();
            return node?.Beginning is { } backup ? backup.Open(() => FasterRaftStorage.Open(described, logger)) : FasterRaftStorage.Open(described, logger);
        });
        return builder;
    }

    private static bool HasFiles(string directory) => Directory.Exists(directory) && Directory.EnumerateFiles(directory).Any();
}
