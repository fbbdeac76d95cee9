namespace NexaLoak.Orchestrator.Features;

/// <summary>The files that the node shares with root's package installer. Each change is atomic.</summary>
internal interface IInstallFiles
{
    /// <summary>A file's text without surrounding white space; empty if there is no such file.</summary>
    string Read(string name);

    void Write(string name, string text);

    void Delete(string name);

    /// <summary>Copies a large file, given by its path.</summary>
    void Copy(string source, string name);
}
