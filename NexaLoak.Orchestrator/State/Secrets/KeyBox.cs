using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Secrets;

/// <summary>The state key for one server.</summary>
/// <param name="SealKey">The public key that it is sealed for.</param>
/// <param name="Box">The sealed bytes.</param>
internal sealed record KeyBox(ByteString SealKey, ByteString Box)
{
    /// <summary>What a command and a snapshot hold of it.</summary>
    public KeyBoxRecord ToRecord(string node) => new() { Node = node, SealKey = SealKey, Box = Box };

    /// <summary>The box that <see cref="ToRecord"/> was called on.</summary>
    public static KeyBox From(KeyBoxRecord record) => new(record.SealKey, record.Box);
}
