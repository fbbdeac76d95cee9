using System.Security.Cryptography;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Mesh;
using Org.BouncyCastle.Crypto.Parameters;

namespace NexaLoak.Orchestrator.Features.Mesh.Guests;

/// <summary>Keys as WireGuard writes them: 32 bytes in Base64.</summary>
internal static class WireGuardKey
{
    private const int Bytes = MeshKeys.Bytes;

    /// <summary>A new private key, or one that two machines share.</summary>
    public static string Create() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(Bytes));

    /// <summary>Reads a key; <c>null</c> when the text is none. A form that was not encoded has blanks where there were plus signs.</summary>
    public static ByteString? Parse(string text)
    {
        byte[] key = new byte[Bytes];
        return Convert.TryFromBase64String(text.Trim().Replace(' ', '+'), key, out int length) && length == Bytes ? ByteString.CopyFrom(key) : null;
    }

    /// <summary>The public key that belongs to a private one.</summary>
    public static ByteString PublicOf(ByteString privateKey) => ByteString.CopyFrom(new X25519PrivateKeyParameters(privateKey.ToByteArray()).GeneratePublicKey().GetEncoded());
}
