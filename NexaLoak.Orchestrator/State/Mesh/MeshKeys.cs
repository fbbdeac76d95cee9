using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using Google.Protobuf;

namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>The keys that each two servers share, made of one secret of the fleet: whoever has one knows nothing of the others. Thread-safe.</summary>
/// <param name="secret">The secret.</param>
internal sealed class MeshKeys(ByteString secret)
{
    /// <summary>How long each key of the mesh is, WireGuard's and the secret too.</summary>
    public const int Bytes = 32;

    // Every voter needs those of all pairs again at each change of the fleet.
    private readonly ConcurrentDictionary<(ulong, ulong), ByteString> _known = [];

    /// <summary>The secret; empty for none.</summary>
    public ByteString Secret => secret;

    /// <summary>The key of two servers, whichever is named first.</summary>
    public ByteString Of(ulong one, ulong other) => _known.GetOrAdd((Math.Min(one, other), Math.Max(one, other)), pair =>
    {
        byte[] info = new byte[2 * sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(info, pair.Item1);
        BinaryPrimitives.WriteUInt64BigEndian(info.AsSpan(sizeof(ulong)), pair.Item2);
        return UnsafeByteOperations.UnsafeWrap(HKDF.DeriveKey(HashAlgorithmName.SHA256, secret.Span.ToArray(), Bytes, info: info));
    });
}
