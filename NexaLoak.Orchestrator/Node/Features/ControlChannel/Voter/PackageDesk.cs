using Google.Protobuf;
using Grpc.Core;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>Hands the fleet's package to other servers of the fleet.</summary>
internal sealed class PackageDesk(PackageShelf shelf, FleetState state)
{
    private const int PieceBytes = 64 << 10;

    /// <summary>Sends a package.</summary>
    /// <exception cref="RpcException">The caller does not belong to the fleet, or the package is not here.</exception>
    public async Task SendAsync(string hash, ByteString key, IServerStreamWriter<PackagePiece> pieces, CancellationToken end)
    {
        if (!state.View.Fleet.HasServer(key))
        {
            throw new RpcException(new Status(StatusCode.PermissionDenied, "Only servers of the fleet get its packages."));
        }

        // Only the fleet's own package is named by a caller, and no other file.
        if (state.View.Fleet.Rollout?.Hash != hash || !shelf.Has(hash))
        {
            throw new RpcException(new Status(StatusCode.NotFound, "This voter does not have the package, or not yet."));
        }

        await using FileStream package = File.OpenRead(shelf.PathOf(hash));
        byte[] piece = new byte[PieceBytes];
        for (int read; (read = await package.ReadAsync(piece, end)) > 0;)
        {
            await pieces.WriteAsync(new PackagePiece { Content = ByteString.CopyFrom(piece, 0, read) }, end);
        }
    }
}
