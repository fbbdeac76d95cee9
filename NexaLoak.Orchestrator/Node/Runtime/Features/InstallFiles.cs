namespace NexaLoak.Orchestrator.Features;

/// <summary>The directory <c>upgrade</c> in the data directory.</summary>
internal sealed class InstallFiles(string dataDirectory) : IInstallFiles
{
    private readonly RootRequests _requests = new(Path.Combine(dataDirectory, "upgrade"));

    /// <inheritdoc/>
    public string Read(string name)
    {
        try
        {
            return File.Exists(_requests.PathOf(name)) ? File.ReadAllText(_requests.PathOf(name)).Trim() : "";
        }
        catch (FileNotFoundException)
        {
            // The installer has just removed it.
            return "";
        }
    }

    /// <inheritdoc/>
    public void Write(string name, string text) => _requests.Write(name, text);

    /// <inheritdoc/>
    public void Delete(string name) => File.Delete(_requests.PathOf(name));

    /// <inheritdoc/>
    public void Copy(string source, string name) => _requests.Copy(source, name);
}
