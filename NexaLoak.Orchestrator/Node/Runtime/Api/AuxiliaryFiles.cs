using System.Collections.Immutable;

namespace NexaLoak.Orchestrator.Api;

/// <summary>Reads files that a node can do without. A corrupt one is set aside and named in the log and the status. Thread-safe.</summary>
internal sealed partial class AuxiliaryFiles(ILogger<AuxiliaryFiles> logger)
{
    // Never a key, a certificate or a revocation list: starting without one would change whom the node trusts, or who it is.
    private static readonly string[] Names = ["names", "traffic", "users", "voters.json"];

    private ImmutableList<string> _setAside = [];

    /// <summary>Where the files are now that were set aside since the node started.</summary>
    public IReadOnlyList<string> SetAside => Volatile.Read(ref _setAside);

    /// <summary>Reads a file; <c>null</c> if it is missing or corrupt. An I/O error is not corruption, and is thrown.</summary>
    /// <param name="file">Its path.</param>
    /// <param name="parse">Does no I/O, so whatever it throws is caused by the content.</param>
    /// <exception cref="ArgumentException">The file is not an auxiliary one.</exception>
    public T? Read<T>(string file, Func<byte[], T> parse)
        where T : class
    {
        if (!Names.Contains(Path.GetFileName(file)))
        {
            throw new ArgumentException($"{file} is not an auxiliary file, and must never be set aside.", nameof(file));
        }

        if (!File.Exists(file))
        {
            return null;
        }

        byte[] content = File.ReadAllBytes(file);
        try
        {
            return parse(content);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            string aside = $"{file}.corrupt";
            File.Move(file, aside, overwrite: true);
            ImmutableInterlocked.Update(ref _setAside, files => files.Add(aside));
            LogSetAside(error, file, aside);
            return null;
        }
    }

    [LoggerMessage(LogLevel.Error, "{File} is corrupt and was moved to {Aside}. The node continues without its content.")]
    private partial void LogSetAside(Exception error, string file, string aside);
}
