using System.Buffers;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>
/// The memory through which TLS and HTTP/2 pass on what a node sends. With Kestrel's own blocks of 4 KiB each record of TLS takes four reads, and as many
/// turns of the layers above. The application's other addresses keep those.
/// </summary>
internal sealed class LargeBlocks : MemoryPool<byte>, IMemoryPoolFeature, IMemoryPoolFactory<byte>
{
    public static LargeBlocks Instance { get; } = new();

    public MemoryPool<byte> MemoryPool => this;

    public override int MaxBufferSize => 64 << 10;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1) => Shared.Rent(Math.Max(minBufferSize, MaxBufferSize));

    /// <summary>Gives the blocks to a whole server, whose sockets then read as much in one system call.</summary>
    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    protected override void Dispose(bool disposing)
    {
        // The blocks are the shared pool's.
    }
}
