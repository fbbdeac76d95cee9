using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Features;

/// <summary>
/// The directory through which the node asks one of the package's root services for work. The node writes the input, then the file
/// <c>request</c>; systemd starts the service for as long as that file exists. <c>Packaging/requests.sh</c> is the other side.
/// </summary>
internal sealed class RootRequests(string directory)
{
    private const string Request = "request";
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly Lock _submitting = new();

    /// <summary>The directory's path.</summary>
    public string Directory => directory;

    /// <summary>The path of a file in the directory.</summary>
    public string PathOf(string name) => Path.Combine(directory, name);

    /// <summary>Replaces an input file atomically, and discards the answer to its previous content.</summary>
    public void Write(string name, string content)
    {
        PrivateFile.CreateFolder(directory);
        File.Delete(AnswerTo(name));
        PrivateFile.Replace(PathOf(name), content);
    }

    /// <summary>Copies a large input file to the disk. No request may be pending.</summary>
    public void Copy(string source, string name)
    {
        PrivateFile.CreateFolder(directory);
        AtomicFile.Copy(source, PathOf(name));
    }

    /// <summary>Has the service run with the input written so far. Thread-safe.</summary>
    public void Submit()
    {
        lock (_submitting)
        {
            PrivateFile.Replace(PathOf(Request), "");
        }
    }

    /// <summary>Waits until the service has processed the given content of an input file.</summary>
    /// <returns>The service's error, empty on success; <c>null</c> after the timeout, which does not withdraw the request.</returns>
    public async Task<string?> WaitForAnswerAsync(
        string name, string content, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(content)));
        long begun = time.GetTimestamp();
        while (true)
        {
            if (File.Exists(AnswerTo(name))
                && await File.ReadAllLinesAsync(AnswerTo(name), cancellationToken).ConfigureAwait(false) is [var answered, var error, ..]
                && answered == hash)
            {
                return error;
            }

            if (time.GetElapsedTime(begun) >= timeout)
            {
                return null;
            }

            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private string AnswerTo(string name) => PathOf($"{name}.done");
}
