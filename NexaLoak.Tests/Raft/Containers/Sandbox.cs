namespace NexaLoak.Tests.Containers;

/// <summary>New network, mount and host name namespaces. They end with the process that holds them, at the latest with this one.</summary>
internal sealed class Sandbox : IDisposable
{
    private readonly ProgramRun _holder;

    /// <summary>Creates the namespaces, and runs a shell script in them.</summary>
    /// <exception cref="InvalidOperationException">The namespaces can't be created, or the script failed.</exception>
    public Sandbox(string script)
    {
        _holder = ProgramRun.StartCommand("unshare", "--net", "--mount", "--uts", "--", "sh", "-ec", $"{script}\necho ready\nexec cat");
        if (_holder.ReadLineAsync().GetAwaiter().GetResult() != "ready")
        {
            string error = _holder.WaitAsync().GetAwaiter().GetResult().ErrorText;
            Dispose();
            throw new InvalidOperationException(error);
        }
    }

    public int ProcessId => _holder.Pid;

    /// <summary>The command that runs a program inside the namespaces.</summary>
    public string[] Inside(params string[] command) => ["nsenter", $"--target={ProcessId}", "--net", "--mount", "--uts", "--", .. command];

    public void Dispose() => _holder.Dispose();
}
