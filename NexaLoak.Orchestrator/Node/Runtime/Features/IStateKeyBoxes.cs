using Google.Protobuf;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Gives the key of the fleet's secrets to others, sealed. Thread-safe.</summary>
internal interface IStateKeyBoxes
{
    /// <summary>The key in a box that only the holder of another key can open; empty while this server has none.</summary>
    /// <param name="recipient">Who that is, which he has to name to open it.</param>
    /// <param name="key">His public key (SubjectPublicKeyInfo).</param>
    ByteString BoxFor(string recipient, ByteString key);
}
