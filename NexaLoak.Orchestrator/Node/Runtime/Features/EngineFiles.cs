using System.Security.Cryptography;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Features;

/// <summary>The engines and geo files that the fleet distributes, in the data directory. A file's name is its SHA-256.</summary>
internal sealed class EngineFiles(string dataDirectory)
{
    // An upload is stored before the state names it.
    private static readonly TimeSpan Grace = TimeSpan.FromHours(1);

    private readonly string _folder = Path.Combine(dataDirectory, "engine-files");

    /// <summary>The SHA-256 of a file.</summary>
    public static async Task<string> HashAsync(string file, CancellationToken cancellationToken)
    {
        await using var content = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        return Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancellationToken));
    }

    /// <summary>Writes a new file, and returns its SHA-256.</summary>
    /// <exception cref="OperatorException">It is too large.</exception>
    public static async Task<string> WriteAsync(Stream content, string file, CancellationToken cancellationToken)
    {
        await using (FileStream target = PrivateFile.Open(file, FileMode.CreateNew))
        {
            byte[] buffer = new byte[64 << 10];
            for (int read; (read = await content.ReadAsync(buffer, cancellationToken)) > 0; )
            {
                if (target.Position + read > EngineBuild.MaxBytes)
                {
                    throw OperatorException.Invalid(
                        $"The file has more than {EngineBuild.MaxBytes >> 20} MiB. Check that it is the right one."
                    );
                }

                await target.WriteAsync(buffer.AsMemory(0, read), cancellationToken);
            }

            DiskSync.SyncFile(target);
        }

        return await HashAsync(file, cancellationToken);
    }

    /// <summary>Stores a file, and returns its SHA-256.</summary>
    /// <exception cref="OperatorException">It is too large, or the disk is full.</exception>
    public async Task<string> AddAsync(Stream content, CancellationToken cancellationToken)
    {
        PrivateFile.CreateFolder(_folder);
        string draft = Path.Combine(_folder, $"{Guid.NewGuid():N}.part");
        try
        {
            string hash = await WriteAsync(content, draft, cancellationToken);
            Add(draft, hash);
            return hash;
        }
        catch (IOException error) when (error is not BadHttpRequestException)
        {
            throw new OperatorException($"The file cannot be stored in {_folder}: {error.Message} Check the disk, and try again.", error);
        }
        finally
        {
            File.Delete(draft);
        }
    }

    /// <summary>Where a file is, or would be.</summary>
    public string PathOf(string hash) => Path.Combine(_folder, hash);

    /// <summary>Whether a complete file is here. The hash may come from another server.</summary>
    public bool Has(string hash) => EngineBuild.IsHash(hash) && File.Exists(PathOf(hash));

    /// <summary>Creates a directory for work in progress, which the caller deletes.</summary>
    public string CreateScratch()
    {
        string scratch = Path.Combine(_folder, $"{Guid.NewGuid():N}.scratch");
        PrivateFile.CreateFolder(scratch);
        return scratch;
    }

    /// <summary>Moves a complete file from a scratch directory into place.</summary>
    public void Add(string file, string hash)
    {
        File.Move(file, PathOf(hash), overwrite: true);
        DiskSync.SyncDirectoryOf(PathOf(hash));
    }

    /// <summary>Gets a file from the voters unless an intact one is here. An interrupted download goes on where it stopped.</summary>
    /// <exception cref="OperatorException">No voter has sent it.</exception>
    public async Task ProvideAsync(string hash, long size, IPackageSource source, CancellationToken cancellationToken)
    {
        if (Has(hash) && await HashAsync(PathOf(hash), cancellationToken) == hash)
        {
            return;
        }

        PrivateFile.CreateFolder(_folder);
        File.Delete(PathOf(hash));
        string part = $"{PathOf(hash)}.part";
        await using (var target = new FileStream(part, FileMode.OpenOrCreate, FileAccess.ReadWrite))
        {
            await source.ResumeAsync(hash, size, target, cancellationToken);
            await target.FlushAsync(cancellationToken);
            DiskSync.SyncFile(target);
        }

        Add(part, hash);
    }

    /// <summary>Deletes what belongs to none of the hashes, unless it is recent.</summary>
    /// <param name="hashes">The files to keep.</param>
    /// <param name="now">The system's time, which file times are in.</param>
    public void KeepOnly(IReadOnlyCollection<string> hashes, DateTimeOffset now)
    {
        foreach (FileSystemInfo entry in Directory.Exists(_folder) ? new DirectoryInfo(_folder).GetFileSystemInfos() : [])
        {
            if (hashes.Contains(entry.Name.Split('.')[0]) || now.UtcDateTime - entry.LastWriteTimeUtc < Grace)
            {
                continue;
            }

            if (entry is DirectoryInfo directory)
            {
                directory.Delete(recursive: true);
            }
            else
            {
                entry.Delete();
            }
        }
    }
}
