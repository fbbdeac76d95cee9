using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>
/// The engines that this server has received from the fleet: a directory for each version, with the program and its geo files. They are
/// found without the fleet's state, so that a server starts without a leader. One caller may change them at a time.
/// </summary>
/// <param name="engineFolder">As in <see cref="VpnSite.EngineFolder"/>.</param>
internal sealed class UnpackedEngines(string engineFolder)
{
    private const string HashFile = "sha256";

    private readonly string _folder = Path.Combine(engineFolder, "fleet");

    /// <summary>The versions that are here.</summary>
    public IEnumerable<string> Names => Directories().Select(NameOf).Where(name => Find(name) is not null);

    /// <summary>A version; <c>null</c> if it is not here.</summary>
    public Engine? Find(string name) =>
        engineFolder.Length > 0
        && Engine.Named(name, Path.Combine(DirectoryOf(name), ProgramOf(name))) is { } engine
        && File.Exists(engine.Program)
            ? engine
            : null;

    /// <summary>Whether exactly this file is unpacked.</summary>
    public bool Has(EngineBuild build) =>
        Find(build.Name) is not null
        && Path.Combine(DirectoryOf(build.Name), HashFile) is var file
        && File.Exists(file)
        && File.ReadAllText(file) == build.Hash;

    /// <summary>Unpacks a file, and keeps it if the program runs here and has the expected version.</summary>
    /// <exception cref="OperatorException">It does not.</exception>
    public async Task AddAsync(EngineBuild build, string file, ChildLauncher launcher, CancellationToken cancellationToken)
    {
        string draft = Path.Combine(_folder, "draft");
        Delete(draft);
        try
        {
            string program = await EngineArchive.UnpackAsync(file, draft, ProgramOf(build.Name), cancellationToken);
            string? name = (await EngineFinder.AskAsync(program, launcher, cancellationToken))?.Name;
            if (name != EngineBuild.ReleaseOf(build.Name))
            {
                throw new OperatorException(
                    name is null
                        ? $"The program does not run in {_folder}. Check that the file system allows that, or install another file."
                        : $"The file for {build.Architecture} is {name}. Install the right one with 'nexaloak vpn engine install'."
                );
            }

            PrivateFile.Create(Path.Combine(draft, HashFile), build.Hash);
            Delete(DirectoryOf(build.Name));
            Directory.Move(draft, DirectoryOf(build.Name));
            DiskSync.SyncDirectoryOf(DirectoryOf(build.Name));
        }
        finally
        {
            Delete(draft);
        }
    }

    /// <summary>Deletes all other versions.</summary>
    public void KeepOnly(IReadOnlyCollection<string> names)
    {
        foreach (string directory in Directories().Where(directory => !names.Contains(NameOf(directory))))
        {
            Delete(directory);
        }
    }

    private static string ProgramOf(string name) => name.Split(' ')[0].ToLowerInvariant();

    private static string NameOf(string directory) => Path.GetFileName(directory).Replace('-', ' ');

    private static void Delete(string directory)
    {
        if (Directory.Exists(directory))
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private string DirectoryOf(string name) => Path.Combine(_folder, name.Replace(' ', '-'));

    private string[] Directories() => engineFolder.Length > 0 && Directory.Exists(_folder) ? Directory.GetDirectories(_folder) : [];
}
