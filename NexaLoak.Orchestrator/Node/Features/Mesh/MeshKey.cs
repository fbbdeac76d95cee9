using Google.Protobuf;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Mesh.Guests;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>This server's key for its links. It never leaves the server.</summary>
/// <param name="file">Where it is kept.</param>
internal sealed class MeshKey(string file)
{
    /// <summary>Whether there is one.</summary>
    public bool Exists => File.Exists(file);

    /// <summary>Reads it, and makes it before if there is none.</summary>
    /// <returns>Both halves.</returns>
    /// <exception cref="OperatorException">It can't be read or written.</exception>
    public (string Private, string Public) Get()
    {
        string text = Try(() =>
        {
            if (!Exists)
            {
                PrivateFile.Replace(file, WireGuardKey.Create());
            }

            return File.ReadAllText(file);
        });
        ByteString key = WireGuardKey.Parse(text)
            ?? throw new OperatorException(
                $"{file} does not contain a WireGuard key. Restore it, or rename it to get a new key.");
        return (key.ToBase64(), WireGuardKey.PublicOf(key).ToBase64());
    }

    /// <summary>Forgets it.</summary>
    /// <exception cref="OperatorException">It can't be deleted.</exception>
    public void Delete() => Try(() =>
    {
        File.Delete(file);
        return "";
    });

    private string Try(Func<string> work)
    {
        try
        {
            return work();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException($"The mesh key {file} can't be used: {error.Message}", error);
        }
    }
}
