namespace NexaLoak.Orchestrator.Providers.Shell;

/// <summary>A server can't be worked on now. The message is one line, for an operator, and holds no secret.</summary>
internal class ShellException(string message, Exception? innerException = null) : Exception(message, innerException)
{
    /// <summary>Whether the server is there, and does not let this key in.</summary>
    public bool IsLockedOut { get; init; }
}
