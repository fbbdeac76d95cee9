namespace NexaLoak.Orchestrator.Processes;

/// <summary>Removes the Unix socket of a killed program, which would keep the next run from listening.</summary>
internal static class StaleSocket
{
    /// <summary>Whether the path is free now. A file with content stays, because the config may name it by mistake.</summary>
    public static bool TryDelete(string path)
    {
        try
        {
            if (new FileInfo(path) is not { Exists: true, LinkTarget: null, Length: > 0 })
            {
                File.Delete(path);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It belongs to another user. The program reports that it cannot listen there.
        }

        return !Path.Exists(path);
    }
}
