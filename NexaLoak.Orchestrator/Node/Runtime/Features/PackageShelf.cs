using System.Security.Cryptography;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Features;

/// <summary>The package that the fleet is upgraded with, as a file in this server's data folder: its name is the SHA-256 of its content.</summary>
internal sealed class PackageShelf(string dataDirectory)
{
    /// <summary>Largest package.</summary>
    public const long MostBytes = 1L << 30;

    private readonly string _folder = Path.Combine(dataDirectory, "packages");

    /// <summary>Where a package lies, or would.</summary>
    public string PathOf(string hash) => Path.Combine(_folder, $"{hash}.deb");

    /// <summary>The package that is stored here, unless it is pending, refused or rolled back on this server.</summary>
    public string? Installed =>
        new InstallFolder(new InstallFiles(dataDirectory)).Confirmed is var hash && Has(hash) ? PathOf(hash) : null;

    /// <summary>Whether a package is here as a whole.</summary>
    public bool Has(string hash) => File.Exists(PathOf(hash));

    /// <summary>Takes in a package, in the place of the one that was there.</summary>
    /// <returns>Its hash.</returns>
    /// <exception cref="OperatorException">It is too large.</exception>
    public async Task<string> TakeInAsync(Stream content, CancellationToken cancellationToken)
    {
        PrivateFile.CreateFolder(_folder);
        using var draft = new AtomicFile(Path.Combine(_folder, $"{Guid.NewGuid():N}.part"));
        string hash = await CopyAsync(content, draft.Content, cancellationToken);
        draft.Commit(PathOf(hash));
        foreach (string other in Directory.GetFiles(_folder, "*.deb").Where(file => file != PathOf(hash)))
        {
            File.Delete(other);
        }

        return hash;
    }

    private static async Task<string> CopyAsync(Stream content, FileStream target, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        byte[] part = new byte[64 << 10];
        for (int read; (read = await content.ReadAsync(part, cancellationToken)) > 0;)
        {
            if (target.Length + read > MostBytes)
            {
                throw new OperatorException($"The package is larger than {MostBytes >> 20} MiB. Check that it is a nexaloak package.");
            }

            hash.AppendData(part, 0, read);
            target.Write(part, 0, read);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
